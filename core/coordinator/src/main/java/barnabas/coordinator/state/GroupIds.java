package barnabas.coordinator.state;

import java.nio.charset.StandardCharsets;

/// Validates group ids.
public final class GroupIds {
  /// The longest member id that a client may choose in a share or streams group.
  public static final int MEMBER_ID_CHARACTERS_MAX = 256;

  /// The longest name of a group, as keys of `__consumer_offsets` can hold it.
  private static final int BYTES_MAX = Short.MAX_VALUE;

  private static final int UTF8_BYTES_MAX = 3;

  private GroupIds() {}

  /// Whether a group that has members can have that name.
  public static boolean isValid(String groupId) {
    return !groupId.isEmpty() && isValidOrEmpty(groupId);
  }

  /// Whether a client may choose this member id in a share or streams group.
  public static boolean isValidMemberId(String memberId) {
    return !memberId.isBlank() && memberId.length() <= MEMBER_ID_CHARACTERS_MAX;
  }

  /// Whether offsets can be kept under that name. Old clients keep them under the empty one.
  public static boolean isValidOrEmpty(String groupId) {
    return groupId.length() <= BYTES_MAX / UTF8_BYTES_MAX
        || groupId.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX;
  }
}
