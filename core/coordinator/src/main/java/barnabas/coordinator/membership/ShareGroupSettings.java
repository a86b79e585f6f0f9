package barnabas.coordinator.membership;

import java.util.function.ToIntFunction;

/// The settings for the members of share groups.
///
/// @param sessionTimeoutMs a group's current `share.session.timeout.ms`
/// @param heartbeatIntervalMs a group's current `share.heartbeat.interval.ms`
/// @param membersMax `group.share.max.size`
public record ShareGroupSettings(
    ToIntFunction<String> sessionTimeoutMs,
    ToIntFunction<String> heartbeatIntervalMs,
    int membersMax) {}
