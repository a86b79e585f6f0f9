package barnabas.metadata.command;

import barnabas.metadata.acl.LastGroups;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.LastGroupsSet;
import barnabas.wire.ErrorCode;
import java.util.List;

/// Stores the groups with which a user has logged in.
///
/// @param principal such as `User:alice`
public record SetLastGroups(String principal, List<String> groups) implements Command.WithVerdict {
  /// Enough for 5,000 users with ten groups each. Owners of delegation tokens may exceed it.
  private static final long CHARACTERS_MAX = 4 << 20;

  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (!changes(image)) {
      return Decision.nothing(Verdict.NONE);
    }
    LastGroups before = image.acls().lastGroups();
    long characters = before.with(principal, groups).characters();
    if (characters > Math.max(CHARACTERS_MAX, before.characters()) && !ownsToken(image)) {
      return Decision.nothing(
          Verdict.of(ErrorCode.POLICY_VIOLATION, "The cluster has the groups of too many users."));
    }
    return new Decision<>(List.of(new LastGroupsSet(principal, groups)), Verdict.NONE);
  }

  /// Whether the cluster stores groups, and has others for this user.
  public boolean changes(ClusterImage image) {
    return !image.acls().lastGroups().of(principal).equals(groups)
        && !Features.check(image, Features.LAST_GROUPS_LEVEL, "Storing groups").refused();
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  private boolean ownsToken(ClusterImage image) {
    return image.users().tokens().all().anyMatch(each -> each.owner().toString().equals(principal));
  }
}
