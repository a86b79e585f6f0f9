package barnabas.coordinator.streams;

import barnabas.wire.StreamsGroupHeartbeatResponse.Status;

/// The conditions that a heartbeat's response reports, with their codes.
public enum StreamsStatus {
  STALE_TOPOLOGY(0),
  MISSING_SOURCE_TOPICS(1),
  INCORRECTLY_PARTITIONED_TOPICS(2),
  MISSING_INTERNAL_TOPICS(3),
  SHUTDOWN_APPLICATION(4),
  ASSIGNMENT_DELAYED(5),
  MISSING_CLIENT_TAGS(6);

  /// Far below the longest string of the protocol, since a detail may list many topics.
  private static final int DETAIL_CHARACTERS_MAX = 4_000;

  private final byte code;

  StreamsStatus(int code) {
    this.code = (byte) code;
  }

  public Status with(String detail) {
    return new Status(
        code,
        detail.length() <= DETAIL_CHARACTERS_MAX
            ? detail
            : detail.substring(0, DETAIL_CHARACTERS_MAX) + "...");
  }

  public boolean matches(Status status) {
    return status.statusCode() == code;
  }
}
