package barnabas.metadata.config;

import org.jspecify.annotations.Nullable;

/// The broker configs that limit a group's config.
public record GroupBounds(String minKey, String maxKey) {
  /// @param name of a group config
  /// @return null if it has no bounds
  public static @Nullable GroupBounds of(String name) {
    return switch (name) {
      case "consumer.assignment.interval.ms" ->
          new GroupBounds(
              "group.consumer.min.assignment.interval.ms",
              "group.consumer.max.assignment.interval.ms");
      case "consumer.heartbeat.interval.ms" ->
          new GroupBounds(
              "group.consumer.min.heartbeat.interval.ms",
              "group.consumer.max.heartbeat.interval.ms");
      case "consumer.session.timeout.ms" ->
          new GroupBounds(
              "group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms");
      case "share.delivery.count.limit" ->
          new GroupBounds(
              "group.share.min.delivery.count.limit", "group.share.max.delivery.count.limit");
      case "share.heartbeat.interval.ms" ->
          new GroupBounds(
              "group.share.min.heartbeat.interval.ms", "group.share.max.heartbeat.interval.ms");
      case "share.partition.max.record.locks" ->
          new GroupBounds(
              "group.share.min.partition.max.record.locks",
              "group.share.max.partition.max.record.locks");
      case "share.record.lock.duration.ms" ->
          new GroupBounds(
              "group.share.min.record.lock.duration.ms", "group.share.max.record.lock.duration.ms");
      case "share.session.timeout.ms" ->
          new GroupBounds(
              "group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms");
      case "streams.assignment.interval.ms" ->
          new GroupBounds(
              "group.streams.min.assignment.interval.ms",
              "group.streams.max.assignment.interval.ms");
      case "streams.heartbeat.interval.ms" ->
          new GroupBounds(
              "group.streams.min.heartbeat.interval.ms", "group.streams.max.heartbeat.interval.ms");
      case "streams.session.timeout.ms" ->
          new GroupBounds(
              "group.streams.min.session.timeout.ms", "group.streams.max.session.timeout.ms");
      default -> null;
    };
  }
}
