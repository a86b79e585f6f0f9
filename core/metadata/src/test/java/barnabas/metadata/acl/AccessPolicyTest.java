package barnabas.metadata.acl;

import static barnabas.metadata.acl.Operation.ALL;
import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.READ;
import static barnabas.metadata.acl.Operation.WRITE;
import static barnabas.metadata.acl.Permission.ALLOW;
import static barnabas.metadata.acl.Permission.DENY;
import static barnabas.metadata.acl.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.Access.Reason;
import barnabas.sim.ports.SimRandomness;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Proves the rules by examples, and the index against a search through all ACLs.
class AccessPolicyTest {
  private static final String ALICE = "User:alice";
  private static final String HOST = "10.0.0.1";
  private static final AccessPolicy CLOSED = new AccessPolicy(Set.of(), false);
  private static final AccessPolicy OPEN = new AccessPolicy(Set.of(), true);

  private final SimRandomness random = new SimRandomness(1);

  @Test
  void aDenialWinsHoweverExactTheGrantIsButNotOverASuperUser() {
    Acl grant = acl(ALLOW, READ, "orders");
    Acl denial = new Acl(ResourcePattern.literal(TOPIC, "*"), Acl.EVERYONE, "*", ALL, DENY);

    assertThat(decide(CLOSED, READ, grant)).isEqualTo(new Access(Reason.ALLOWED_BY_ACL, grant));
    assertThat(decide(CLOSED, READ, grant, denial).explanation())
        .isEqualTo("an ACL denies it: DENY User:* ALL on TOPIC:LITERAL:* from *");
    assertThat(decide(new AccessPolicy(Set.of(ALICE), false), READ, denial).allowed()).isTrue();
  }

  @Test
  void readingAStandbysStagingTopicAlsoNeedsAlterOnTheCluster() {
    Acl reads = acl(ALLOW, READ, "*");
    var cluster = ResourcePattern.literal(ResourceType.CLUSTER, Resource.CLUSTER.name());
    Acl alters = new Acl(cluster, ALICE, "*", Operation.ALTER, ALLOW);
    Resource staging = Resource.topic(AccessPolicy.STAGING_TOPIC);

    assertThat(
            Stream.of(List.of(reads), List.of(alters), List.of(reads, alters))
                .map(
                    all ->
                        CLOSED
                            .decide(Acls.of(all), UserIdentity.decode(ALICE), HOST, READ, staging)
                            .reason()))
        .containsExactly(Reason.NEEDS_CLUSTER_ALTER, Reason.NOT_ALLOWED, Reason.ALLOWED_BY_ACL);
  }

  @Test
  void grantsImplyDescribingAndDenialsImplyNothing() {
    List<String> implied = new ArrayList<>();
    for (Operation granted : EnumSet.complementOf(EnumSet.of(ALL))) {
      for (Operation wanted : EnumSet.complementOf(EnumSet.of(granted))) {
        if (decide(CLOSED, wanted, acl(ALLOW, granted, "*")).allowed()) {
          implied.add(granted + " " + wanted);
        }
      }
    }

    assertThat(implied)
        .containsExactly(
            "READ DESCRIBE",
            "WRITE DESCRIBE",
            "DELETE DESCRIBE",
            "ALTER DESCRIBE",
            "ALTER_CONFIGS DESCRIBE_CONFIGS");
    assertThat(decide(CLOSED, DESCRIBE, acl(ALLOW, ALL, "*"), acl(DENY, READ, "*")).allowed())
        .isTrue();
  }

  @Test
  void anybodysAclClosesAnOpenResource() {
    Acl ofBob = new Acl(ResourcePattern.prefixed(TOPIC, "or"), "User:bob", "::1", WRITE, DENY);

    assertThat(decide(OPEN, READ).allowed()).isTrue();
    assertThat(decide(OPEN, READ).isExplicit()).isFalse();
    assertThat(decide(OPEN, READ, ofBob).allowed()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.10, false",
    "::1, 0:0:0:0:0:0:0:1, true",
    "10.0.0.0/23, 10.0.1.255, true",
    "10.0.0.0/23, 10.0.2.0, false",
    "10.0.0.0/8, ::ffff:10.1.2.3, true",
    "0.0.0.0/0, 200.1.1.1, true",
    "0.0.0.0/0, ::1, false",
    "::/0, 10.0.0.1, false",
    "fe80::/10, febf::1%eth0, true",
    "fe80::/10, fec0::1, false",
    "10.0.0.1/33, 10.0.0.1, false",
    "10.0.0.1/, 10.0.0.1, false",
    "localhost, 127.0.0.1, false"
  })
  void aHostIsAnAddressOrASubnet(String host, String address, boolean applies) {
    Acl acl = new Acl(ResourcePattern.literal(TOPIC, "*"), ALICE, host, READ, ALLOW);

    assertThat(acl.appliesTo(READ, address)).isEqualTo(applies);
  }

  @ParameterizedTest
  @CsvSource({
    "ab, x, true",
    "ab, ab, false",
    "ab, a+, false",
    "ab+, ab, true",
    "ab+, ab+, false",
    "a+, ab+, true",
    "*, a+, true",
    "*, *+, true",
    "a+, *, false"
  })
  void someTopicMayBeWrittenUnlessEachGrantIsDeniedAsAWhole(
      String granted, String denied, boolean allowed) {
    Acls acls = Acls.of(List.of(acl(ALLOW, WRITE, granted), acl(DENY, WRITE, denied)));

    assertThat(CLOSED.decideForAny(acls, UserIdentity.decode(ALICE), HOST, WRITE, TOPIC).allowed())
        .isEqualTo(allowed);
    assertThat(
            CLOSED
                .decideForAny(acls, UserIdentity.decode("User:bob"), HOST, WRITE, TOPIC)
                .allowed())
        .isFalse();
  }

  @Test
  void superUsersAreSeparatedBySemicolons() {
    var settings = Map.of(AccessPolicy.SUPER_USERS_KEY, " User:CN=a,O=b ;User:c;");

    assertThat(AccessPolicy.superUsers(settings)).containsExactly("User:CN=a,O=b", "User:c");
    assertThat(AccessPolicy.of(settings)).isNull();
  }

  @Test
  void theIndexFindsWhatASearchThroughAllFindsWhileAclsComeAndGo() {
    List<Acl> all = new ArrayList<>();
    Acls acls = Acls.EMPTY;
    Set<Reason> seen = EnumSet.of(Reason.SUPER_USER, Reason.NEEDS_CLUSTER_ALTER);
    for (int step = 0; step < 10_000; step++) {
      Acl acl = random.nextInt(80) < all.size() ? all.get(random.nextInt(all.size())) : anyAcl();
      if (all.remove(acl)) {
        acls = acls.minus(acl);
      } else {
        all.add(acl);
        acls = acls.plus(acl);
      }
      Resource resource = new Resource(any(TOPIC, ResourceType.GROUP), anyName());
      var filter =
          new AclFilter(
              resource.type(),
              resource.name(),
              any(AclFilter.Patterns.values()),
              any(ALICE, null),
              null,
              null,
              null);

      Reason reason = OPEN.decide(acls, UserIdentity.decode(ALICE), HOST, READ, resource).reason();

      assertThat(reason).isEqualTo(search(all, resource));
      assertThat(new TreeSet<>(acls.matching(filter)))
          .isEqualTo(new TreeSet<>(all.stream().filter(filter::matches).toList()));
      seen.add(reason);
    }
    assertThat(seen).containsExactly(Reason.values());
  }

  private static Reason search(List<Acl> all, Resource resource) {
    List<Acl> covering = all.stream().filter(acl -> acl.pattern().covers(resource)).toList();
    List<Permission> hers =
        covering.stream()
            .filter(acl -> !acl.principal().equals("User:bob") && acl.operation() != WRITE)
            .map(Acl::permission)
            .toList();
    if (hers.isEmpty()) {
      return covering.isEmpty() ? Reason.NO_ACL_FOUND : Reason.NOT_ALLOWED;
    }
    return hers.contains(DENY) ? Reason.DENIED_BY_ACL : Reason.ALLOWED_BY_ACL;
  }

  private Acl anyAcl() {
    return new Acl(
        new ResourcePattern(any(TOPIC, ResourceType.GROUP), anyName(), any(PatternType.values())),
        any(ALICE, "User:bob", Acl.EVERYONE),
        "*",
        any(ALL, READ, WRITE),
        any(ALLOW, DENY));
  }

  private String anyName() {
    return any("a", "a", "b", "*", "\0") + (random.chance(70) ? anyName() : "");
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /// An ACL of Alice's. A name that ends with `+` is a prefix.
  private static Acl acl(Permission permission, Operation operation, String name) {
    PatternType type = name.endsWith("+") ? PatternType.PREFIXED : PatternType.LITERAL;
    return new Acl(
        new ResourcePattern(TOPIC, name.replace("+", ""), type), ALICE, "*", operation, permission);
  }

  private static Access decide(AccessPolicy policy, Operation operation, Acl... acls) {
    return policy.decide(
        Acls.of(List.of(acls)),
        UserIdentity.decode(ALICE),
        HOST,
        operation,
        Resource.topic("orders"));
  }
}
