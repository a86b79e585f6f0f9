package barnabas.metadata.acl;

import barnabas.auth.UserIdentity;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// All ACLs of a cluster, as an immutable, persistent data structure. They are also indexed by
/// principal, so a decision does not scan other principals' ACLs.
public final class Acls {
  public static final Acls EMPTY = new Acls(AclIndex.EMPTY, TreePMap.empty(), 0, LastGroups.EMPTY);

  private final AclIndex all;
  private final PSortedMap<String, AclIndex> byPrincipal;
  private final long characters;
  private final LastGroups lastGroups;

  private Acls(
      AclIndex all,
      PSortedMap<String, AclIndex> byPrincipal,
      long characters,
      LastGroups lastGroups) {
    this.all = all;
    this.byPrincipal = byPrincipal;
    this.characters = characters;
    this.lastGroups = lastGroups;
  }

  public static Acls of(Collection<Acl> acls) {
    Acls made = EMPTY;
    for (Acl acl : acls) {
      made = made.plus(acl);
    }
    return made;
  }

  public Acls plus(Acl acl) {
    if (all().contains(acl)) {
      return this;
    }
    return new Acls(
        all.plus(acl),
        byPrincipal.plus(acl.principal(), naming(acl.principal()).plus(acl)),
        characters + acl.characters(),
        lastGroups);
  }

  public Acls minus(Acl acl) {
    if (!all().contains(acl)) {
      return this;
    }
    AclIndex left = naming(acl.principal()).minus(acl);
    return new Acls(
        all.minus(acl),
        left.sorted().isEmpty()
            ? byPrincipal.minus(acl.principal())
            : byPrincipal.plus(acl.principal(), left),
        characters - acl.characters(),
        lastGroups);
  }

  /// They are kept here since decisions depend on them, as on the ACLs.
  public LastGroups lastGroups() {
    return lastGroups;
  }

  public Acls with(LastGroups groups) {
    return new Acls(all, byPrincipal, characters, groups);
  }

  /// Whether an ACL denies anything to one of these groups.
  public boolean deniesAnyOf(List<String> groups) {
    return groups.stream()
        .anyMatch(
            group -> naming(UserIdentity.GROUP + group).sorted().stream().anyMatch(Acl::denies));
  }

  /// All of them, ordered by pattern and then by principal.
  public SortedSet<Acl> all() {
    return all.sorted();
  }

  /// The ACLs that match a filter. Those of one pattern are adjacent.
  public List<Acl> matching(AclFilter filter) {
    return candidates(filter).stream().filter(filter::matches).toList();
  }

  /// The ACLs that must be tested against a filter.
  public Collection<Acl> candidates(AclFilter filter) {
    AclIndex index = filter.principal() == null ? all : naming(filter.principal());
    return filter.type() == null || filter.name() == null
        ? index.sorted()
        : index.covering(new Resource(filter.type(), filter.name()));
  }

  /// False only if the other ACLs are the same.
  @SuppressWarnings("ReferenceEquality") // Comparing them would take as long as they are many.
  public boolean mayDifferFrom(Acls other) {
    return this != other;
  }

  /// The user without the groups that no ACL names, which makes a series of decisions faster.
  public UserIdentity narrow(UserIdentity user) {
    return new UserIdentity(
        user.principal(),
        user.groups().stream()
            .filter(
                group ->
                    group.equals(UserIdentity.LAST_GROUPS)
                        || byPrincipal.containsKey(UserIdentity.GROUP + group))
            .toList());
  }

  /// The sum of their [Acl#characters].
  public long characters() {
    return characters;
  }

  /// Whether any principal has an ACL for the resource.
  boolean cover(Resource resource) {
    return !all.patterns(resource).isEmpty();
  }

  AclIndex naming(String principal) {
    return byPrincipal.getOrDefault(principal, AclIndex.EMPTY);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Acls acls && all.equals(acls.all) && lastGroups.equals(acls.lastGroups);
  }

  /// Leaves out the enums, whose hashes differ between runs.
  @Override
  public int hashCode() {
    return 31 * byPrincipal.keySet().hashCode() + all().size();
  }

  @Override
  public String toString() {
    return all().size() + " ACLs";
  }
}
