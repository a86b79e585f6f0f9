package barnabas.coordinator.membership;

import barnabas.coordinator.membership.ConsumerGroupSettings.Timeouts;
import java.util.List;

/// The current settings of one streams group, with Kafka's keys.
///
/// @param timeouts `streams.session.timeout.ms`, `streams.heartbeat.interval.ms` and
///   `streams.assignment.interval.ms`
/// @param initialDelayMs `streams.initial.rebalance.delay.ms`
/// @param standbyReplicas `streams.num.standby.replicas`
/// @param rackTags `streams.rack.aware.assignment.tags`
/// @param membersMax `group.streams.max.size`
public record StreamsGroupSettings(
    Timeouts timeouts,
    int initialDelayMs,
    int standbyReplicas,
    List<String> rackTags,
    int membersMax) {}
