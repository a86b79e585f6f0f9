package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.POLICY_VIOLATION;

import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.LastGroups;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.LastGroupsSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Stores the groups with which a user has logged in.
///
/// @param principal such as `User:alice`
public record SetLastGroups(String principal, List<String> groups) implements Command.WithVerdict {
  /// The limit on the stored groups of all users: enough for 5,000 users with ten groups each. The
  /// groups of a user who owns a delegation token are stored even above this limit.
  private static final long CHARACTERS_MAX = 4 << 20;

  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (!changes(image)) {
      return Decision.nothing(Verdict.NONE);
    }
    Acls acls = image.acls();
    long charactersMax = Math.max(CHARACTERS_MAX, acls.lastGroups().characters());
    LastGroups next = acls.lastGroups().with(principal, groups);
    Set<String> owners = next.characters() > charactersMax ? tokenOwners(image) : Set.of();
    List<Event> events = new ArrayList<>();
    // When the table is full, a user with a group that a DENY ACL names may evict other users.
    // Users who have such a group too, or who own a delegation token, are never evicted.
    Iterator<String> replaceable =
        acls.deniesAnyOf(groups)
            ? next.byPrincipal().entrySet().stream()
                .filter(
                    each -> !owners.contains(each.getKey()) && !acls.deniesAnyOf(each.getValue()))
                .map(Map.Entry::getKey)
                .iterator()
            : Collections.emptyIterator();
    while (next.characters() > charactersMax && !owners.contains(principal)) {
      if (!replaceable.hasNext()) {
        return Decision.nothing(
            Verdict.of(POLICY_VIOLATION, "The cluster has the groups of too many users."));
      }
      String other = replaceable.next();
      next = next.with(other, List.of());
      events.add(new LastGroupsSet(other, List.of()));
    }
    events.add(new LastGroupsSet(principal, groups));
    return new Decision<>(events, Verdict.NONE);
  }

  /// Whether this command would change anything: the user's stored groups differ from `groups`, and
  /// the cluster's feature level allows storing groups.
  public boolean changes(ClusterImage image) {
    return !image.acls().lastGroups().of(principal).equals(groups)
        && !Features.check(image, Features.LAST_GROUPS_LEVEL, "Storing groups").refused();
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  private static Set<String> tokenOwners(ClusterImage image) {
    return image
        .users()
        .tokens()
        .all()
        .map(each -> each.owner().toString())
        .collect(Collectors.toSet());
  }
}
