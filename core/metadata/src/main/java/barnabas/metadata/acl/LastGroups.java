package barnabas.metadata.acl;

import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The groups of each user's last login that stated any (ADR 39).
///
/// @param byPrincipal by names such as `User:alice`
/// @param characters an estimate of their size
public record LastGroups(PSortedMap<String, List<String>> byPrincipal, long characters) {
  static final LastGroups EMPTY = new LastGroups(TreePMap.empty(), 0);

  /// For the objects around a name.
  private static final int CHARACTERS_PER_NAME = 50;

  public List<String> of(String principal) {
    return byPrincipal.getOrDefault(principal, List.of());
  }

  public LastGroups with(String principal, List<String> groups) {
    return new LastGroups(
        groups.isEmpty()
            ? byPrincipal.minus(principal)
            : byPrincipal.plus(principal, List.copyOf(groups)),
        characters - size(principal, of(principal)) + size(principal, groups));
  }

  private static long size(String principal, List<String> groups) {
    long size = groups.isEmpty() ? 0 : principal.length() + CHARACTERS_PER_NAME;
    for (String group : groups) {
      size += group.length() + CHARACTERS_PER_NAME;
    }
    return size;
  }
}
