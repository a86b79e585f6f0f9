package barnabas.metadata.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.BrokerRegistered;
import barnabas.metadata.schema.BrokerRemoved;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.ClusterCreated;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.QuotaSet;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.metadata.schema.TokenSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.metadata.schema.TopicDeleted;
import barnabas.metadata.schema.UsersBegun;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.UnknownTag;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Proves that entries come back as they were written, and that what this release can't read is
/// refused rather than misread.
class EventCodecTest {
  private final List<Event> events =
      List.of(new ClusterCreated("c", List.of()), new FeatureSet("f", (short) 1, List.of()));

  @Test
  void eventsComeBackAsTheyWereWritten() {
    assertThat(EventCodec.decode(EventCodec.encode(events))).isEqualTo(events);
  }

  @Test
  void everyEventThatThereIsIsApplied() throws ReflectiveOperationException {
    for (Class<?> type : Event.class.getPermittedSubclasses()) {
      Event event = (Event) type.getField("DEFAULT").get(null);
      try {
        new ImageBuilder(ClusterImage.EMPTY).apply(event);
      } catch (IllegalStateException | IllegalArgumentException itDoesNotFit) {
        assertThat(itDoesNotFit).hasMessageNotContaining("no handler for the event");
      }
    }
    assertThat(Event.class.getPermittedSubclasses()).hasSize(22);
  }

  @Test
  void unknownVersionsOfEntriesAndEventsAndUnknownEventsAreRefused() {
    ByteBuffer entry = EventCodec.encode(events);

    for (int at : new int[] {0, 2, 3}) {
      ByteBuffer changed = ByteBuffer.allocate(entry.remaining()).put(entry.duplicate()).flip();
      changed.put(at, (byte) 99);
      assertThatThrownBy(() -> EventCodec.decode(changed))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  @Test
  void mutatedBytesAreRefusedOrAreOtherEventsAndNeverAnythingElse() {
    CommandRunner rulings = new CommandRunner().brokers(2);
    rulings.created("t", 3, 2, "retention.ms", "5");
    SimRandomness randomness = new SimRandomness(3);
    for (ByteBuffer piece : EventCodec.pieces(rulings.image, 0)) {
      for (int i = 0; i < 20_000; i++) {
        ByteBuffer changed = ByteBuffer.allocate(piece.remaining()).put(piece.duplicate()).flip();
        changed.put(randomness.nextInt(changed.limit()), (byte) randomness.nextLong());
        changed.limit(1 + randomness.nextInt(changed.limit()));
        try {
          EventCodec.decode(changed);
        } catch (MalformedMessageException expected) {
          assertThat(expected.getMessage()).isNotBlank();
        }
      }
    }
  }

  @Test
  void anEntryOfANewerReleaseStopsTheNodeAndNothingBehindItCounts() {
    SimWorld world = new SimWorld(5);
    SimNode node = world.node("n1");
    MetadataNode house = new MetadataNode(node);
    world.run(100_000);
    ClusterImage before = house.image();

    house.propose(ByteBuffer.wrap(new byte[] {7, 7, 7}));
    world.run(100_000);

    assertThat(house.failures)
        .singleElement()
        .asString()
        .contains("that this release cannot read", "version 7");
    node.kill();
    MetadataNode again = new MetadataNode(node);
    world.run(100_000);
    assertThat(again.failures).hasSize(1);
    assertThat(again.deltas).isEmpty();
    assertThat(again.image()).isEqualTo(before);
  }

  @Test
  void aSnapshotCountsWithAllItsPiecesOrNotAtAll() {
    List<String> failures = new ArrayList<>();
    SimNode node = new SimWorld(1).node("n");
    var follower =
        new ImageFollower(
            ConfigCatalogue.load(),
            new Offload(node.loop("l"), node.work(), () -> false),
            _ -> {},
            failures::add);
    List<Event> first = List.of(new BrokerEpochsTaken(4, 9, List.of()));

    follower.restore(10, List.of(EventCodec.encode(first), EventCodec.encode(events)), () -> {});
    follower.restore(
        20, List.of(EventCodec.encode(events), ByteBuffer.wrap(new byte[] {7})), () -> {});

    assertThat(follower.image()).isEqualTo(ClusterImage.EMPTY.with(first).with(events));
    assertThat(follower.index()).isEqualTo(9);
    assertThat(failures).hasSize(1);
  }

  @Test
  void aLargeSnapshotLeavesTheLoopAlsoAtTheStart() {
    SimWorld world = new SimWorld(1);
    SimNode node = world.node("n");
    List<ClusterDelta> deltas = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    var offload = new Offload(node.loop("l"), node.work(), () -> false);
    var follower = new ImageFollower(ConfigCatalogue.load(), offload, deltas::add, failures::add);
    List<Event> topics = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      topics.add(new TopicCreated(new Uuid(1, i), "topic-" + i, List.of()));
    }

    offload
        .loop()
        .post(
            () -> {
              follower.restore(10, List.of(EventCodec.encode(topics)), follower::publish);
              assertThat(follower.image().topics()).isEmpty();
            });
    world.runFor(1_000);

    assertThat(deltas).extracting(delta -> delta.createdTopics().size()).containsExactly(1_000);
    assertThat(failures).isEmpty();
  }

  @Test
  void unknownTagsSurviveASnapshotAndGoWithTheirSubject() {
    List<UnknownTag> tags = List.of(new UnknownTag(77, ByteBuffer.wrap(new byte[] {1, 2})));
    Uuid id = new Uuid(1, 2);
    var endpoint = BrokerRegistered.Endpoint.DEFAULT.withUnknownTags(tags);
    List<Event> newer =
        List.of(
            new ClusterCreated("c", tags),
            new FeatureSet(Features.BARNABAS_VERSION, (short) 1, tags),
            BrokerRegistered.DEFAULT.withEndpoints(List.of(endpoint)).withUnknownTags(tags),
            new BrokerStateSet(0, (byte) 1, tags),
            new TopicCreated(id, "t", tags),
            PartitionSet.DEFAULT.withTopicId(id).withUnknownTags(tags),
            new ConfigSet((byte) 2, "t", "retention.ms", "5", tags),
            new QuotaSet(
                List.of(new QuotaSet.EntityPart("user", "u", tags)),
                "producer_byte_rate",
                5,
                false,
                tags),
            new UsersBegun(UTF_8.encode("key"), tags),
            new ScramCredentialSet(
                "u",
                (byte) 2,
                UTF_8.encode("salt"),
                4096,
                UTF_8.encode("stored"),
                UTF_8.encode("server"),
                false,
                tags),
            new TokenSet("id", "print", "User:u", "User:r", List.of("User:n"), 1, 2, 3, tags),
            new BrokerEpochsTaken(1, 9, tags),
            new ProducerIdsTaken(1000, -1, -1, tags));

    ClusterImage image = ClusterImage.EMPTY.with(EventCodec.decode(EventCodec.encode(newer)));

    assertThat(EventCodec.decode(EventCodec.pieces(image, 9).iterator().next())).isEqualTo(newer);
    ClusterImage emptied =
        image.with(List.of(new TopicDeleted(id, List.of()), BrokerRemoved.DEFAULT));
    assertThat(emptied.unknownTags().keySet())
        .noneMatch(key -> key.matches("(topic|config|broker)/.*"));
  }
}
