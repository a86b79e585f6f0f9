package barnabas.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.AclFilter;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.wire.ErrorCode;
import barnabas.wire.UnknownTag;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests how the controller handles requests to create and delete ACLs.
class AclCommandsTest {
  private static final Acl ORDERS = acl(ResourceType.TOPIC, "orders", "User:alice", "*");

  private final CommandRunner rulings = new CommandRunner();

  AclCommandsTest() {
    rulings.decide(new BeginCluster("c"));
  }

  @Test
  void noAclIsStoredThatAnEarlierReleaseWouldHaveToRead() {
    rulings.image =
        rulings.image.with(
            List.of(new FeatureSet(Features.BARNABAS_VERSION, Features.MOVES_LEVEL, List.of())));

    assertThat(create(List.of(ORDERS))).containsExactly(ErrorCode.UNSUPPORTED_VERSION);
    assertThat(rulings.last).isEmpty();
  }

  @Test
  void invalidAclsAreRefusedAndTheOthersAreStoredOnce() {
    List<ErrorCode> errors =
        create(
            List.of(
                ORDERS,
                ORDERS,
                acl(ResourceType.TOPIC, "", "User:alice", "*"),
                acl(ResourceType.TOPIC, "x".repeat(1_001), "User:alice", "*"),
                acl(ResourceType.CLUSTER, "mine", "User:alice", "*"),
                acl(ResourceType.TOPIC, "orders", "alice", "*"),
                acl(ResourceType.TOPIC, "orders", "User:alice", "10.0.0.0/33")));

    assertThat(errors.subList(0, 2)).containsOnly(ErrorCode.NONE);
    assertThat(errors.subList(2, 7)).containsOnly(ErrorCode.INVALID_REQUEST);
    assertThat(rulings.last).hasSize(1);
    assertThat(create(List.of(ORDERS))).containsExactly(ErrorCode.NONE);
    assertThat(rulings.last).isEmpty();
  }

  @Test
  void aHostsNameIsStoredWithAWarning() {
    create(List.of(acl(ResourceType.TOPIC, "orders", "User:alice", "example.com")));

    assertThat(rulings.image.acls().all()).hasSize(1);
    assertThat(rulings.warnings).singleElement().asString().contains("without effect");
  }

  @Test
  void aSubjectAsKeytoolOrOpenSslPrintsItIsStoredWithAWarning() {
    create(
        Stream.of("CN=a, O=b", "CN = a", "CN=a,O=b", "no=subject")
            .map(name -> acl(ResourceType.TOPIC, "orders", "User:" + name, "*"))
            .toList());

    assertThat(rulings.image.acls().all()).hasSize(4);
    assertThat(rulings.warnings).singleElement().asString().endsWith("RFC 2253: 2");
  }

  @Test
  void anAclThatTwoFiltersSelectIsToldTwiceAndDeletedOnce() {
    Acl wider = acl(ResourceType.TOPIC, "*", "User:alice", "*");
    create(List.of(ORDERS, wider));

    var answer = rulings.decide(new DeleteAcls(Collections.nCopies(2, AclFilter.of(ORDERS))));

    assertThat(answer.deleted()).containsExactly(List.of(ORDERS), List.of(ORDERS));
    assertThat(rulings.last).hasSize(1);
    assertThat(rulings.image.acls().all()).containsExactly(wider);
  }

  @Test
  void requestsThatAreTooLargeChangeNothing() {
    create(
        IntStream.range(0, 200)
            .mapToObj(i -> acl(ResourceType.GROUP, "g" + i, "User:a", "*"))
            .toList());
    var unindexed =
        new AclFilter(ResourceType.USER, null, AclFilter.Patterns.ANY, null, null, null, null);

    assertThat(create(Collections.nCopies(CreateAcls.CHANGES_MAX + 1, ORDERS)))
        .doesNotContain(ErrorCode.NONE);
    for (var filters :
        List.of(Collections.nCopies(51, AclFilter.ALL), Collections.nCopies(5_001, unindexed))) {
      assertThat(rulings.decide(new DeleteAcls(filters)).verdict().refused()).isTrue();
    }
    assertThat(rulings.image.acls().all()).hasSize(200);
  }

  @Test
  void longNamesUseTheRoomUpUntilTheyAreDeleted() {
    String name = "x".repeat(990);
    List<Acl> wordy =
        IntStream.range(0, 4_000)
            .mapToObj(i -> acl(ResourceType.TOPIC, i + name, "User:" + name, name))
            .toList();

    assertThat(create(wordy.subList(0, 2_000))).allMatch(ErrorCode.NONE::equals);
    assertThat(create(wordy.subList(2_000, 4_000))).allMatch(ErrorCode.POLICY_VIOLATION::equals);
    rulings.decide(new DeleteAcls(List.of(AclFilter.ALL)));
    assertThat(rulings.image.acls().characters()).isZero();
  }

  @Test
  void aSnapshotHasTheAclsWithTheTagsOfANewerRelease() {
    var tags = List.of(new UnknownTag(77, ByteBuffer.wrap(new byte[] {1})));
    Event newer = ((AclSet) ImageEvents.acl(ORDERS, false)).withUnknownTags(tags);
    ClusterImage image = rulings.image.with(List.of(newer));

    List<Event> snapshot = EventCodec.decode(EventCodec.pieces(image, 0).iterator().next());

    assertThat(snapshot).contains(newer);
    assertThat(ClusterImage.EMPTY.with(snapshot)).isEqualTo(image);
    assertThat(image.with(List.of(ImageEvents.acl(ORDERS, true)))).isEqualTo(rulings.image);
  }

  @Test
  void aMemberOfADeniedGroupReplacesOtherUsersOnceTheLastGroupsAreFull() {
    var denial = new Acl(ORDERS.pattern(), "Group:interns", "*", Operation.READ, Permission.DENY);
    create(List.of(denial));
    String large = "g".repeat(1 << 20);
    for (String user : List.of("User:b", "User:c", "User:d")) {
      rulings.decide(new SetLastGroups(user, List.of(large)));
    }

    Verdict other = rulings.decide(new SetLastGroups("User:e", List.of(large)));
    Verdict intern = rulings.decide(new SetLastGroups("User:a", List.of(large, "interns")));

    assertThat(other.code()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(intern).isEqualTo(Verdict.NONE);
    assertThat(rulings.image.acls().lastGroups().byPrincipal())
        .containsOnlyKeys("User:a", "User:c", "User:d");
  }

  private List<ErrorCode> create(List<Acl> acls) {
    return rulings.decide(new CreateAcls(acls)).acls().stream().map(Verdict::code).toList();
  }

  private static Acl acl(ResourceType type, String name, String principal, String host) {
    return new Acl(
        ResourcePattern.literal(type, name), principal, host, Operation.READ, Permission.ALLOW);
  }
}
