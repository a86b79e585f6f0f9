package barnabas.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.command.AlterConfigs.ChangeKind;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.TopicCreated;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The broker's own topics keep its records, whoever creates them and whatever is configured.
class InternalTopicRulesTest {
  private final CommandRunner rulings =
      new CommandRunner(1, new TreeMap<>(Map.of("offsets.topic.num.partitions", "7"))).brokers(2);

  @ParameterizedTest
  @CsvSource({
    "__consumer_offsets, 7, true, -1",
    "__transaction_state, 50, true, -1",
    "__share_group_state, 50, false, -1"
  })
  void anInternalTopicHasItsFormWhoeverCreatesIt(
      String name, int partitions, boolean compacted, long retentionMs) {
    assertThat(rulings.created(name, -1, -1)).isEqualTo(Verdict.NONE);

    Topic topic = rulings.image.topic(name);
    TopicSettings settings = TopicSettings.of(rulings.configs, rulings.image, name);
    assertThat(topic.partitions()).hasSize(partitions);
    assertThat(topic.replicationFactor()).isEqualTo(2);
    assertThat(settings.compacted()).isEqualTo(compacted);
    assertThat(settings.deleted() ? settings.retentionMs() : -1).isEqualTo(retentionMs);
    assertThat(settings.segmentBytes()).isEqualTo(104_857_600);
  }

  @Test
  void partitionsThatAnAdministratorAsksForAreTaken() {
    assertThat(rulings.created("__consumer_offsets", 3, 1)).isEqualTo(Verdict.NONE);

    assertThat(rulings.image.topic("__consumer_offsets").partitions()).hasSize(3);
    assertThat(settings().compacted()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact,delete", ""})
  void aPolicyThatWouldLoseOffsetsIsRefused(String policy) {
    Verdict whenCreated = rulings.created("__consumer_offsets", -1, -1, "cleanup.policy", policy);
    rulings.created("__consumer_offsets", -1, -1);
    Verdict whenAltered =
        rulings.alter(
            ConfigResource.topic("__consumer_offsets"), "cleanup.policy", ChangeKind.SET, policy);

    assertThat(whenCreated.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(whenAltered.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(whenAltered.message()).contains("cleanup.policy of __consumer_offsets");
  }

  @Test
  void withoutItsStoredPolicyAnInternalTopicIsCompactedNevertheless() {
    rulings.created("__consumer_offsets", -1, -1);

    rulings.alter(
        ConfigResource.topic("__consumer_offsets"), "cleanup.policy", ChangeKind.DELETE, null);

    assertThat(settings().compacted()).isTrue();
    assertThat(settings().deleted()).isFalse();
  }

  @Test
  void anInternalTopicDoesNotGrow() {
    rulings.created("__consumer_offsets", -1, -1);

    CreatePartitions.Wanted more = new CreatePartitions.Wanted("__consumer_offsets", 8, null);
    Verdict refusal =
        rulings.decide(new CreatePartitions(List.of(more), false)).topics().getFirst().refusal();

    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_PARTITIONS);
  }

  @Test
  void aTopicThatWasStoredAsAnOrdinaryOneIsCompactedAndRepaired() {
    Uuid id = new Uuid(4, 5);
    List<Event> ordinary = new ArrayList<>();
    ordinary.add(new TopicCreated(id, "__consumer_offsets", List.of()));
    ordinary.add(ImageEvents.partition(id, 0, Eligibility.fresh(List.of(1), _ -> true, 1)));
    rulings.image = rulings.image.with(ordinary);

    assertThat(settings().compacted()).isTrue();
    assertThat(settings().deleted()).isFalse();
    AlterConfigs repair = InternalTopicRules.repair(rulings.image);
    assertThat(repair).isNotNull();
    rulings.decide(repair);
    assertThat(rulings.image.configs(ConfigResource.topic("__consumer_offsets")))
        .containsEntry("cleanup.policy", "compact");
    assertThat(InternalTopicRules.repair(rulings.image)).isNull();
  }

  private TopicSettings settings() {
    return TopicSettings.of(rulings.configs, rulings.image, "__consumer_offsets");
  }

  @Test
  void anInternalTopicGainsReplicasAsBrokersJoinAndNeverHasTooFewInSync() {
    CommandRunner growing =
        new CommandRunner(1, new TreeMap<>(Map.of("transaction.state.log.min.isr", "2")))
            .brokers(1);
    String name = InternalTopic.TRANSACTION_STATE.topicName();
    Uuid id = growing.create(MetadataNode.topic(name, 2, -1)).topicId();

    for (int broker = 2; broker <= 4; broker++) {
      growing.decide(MetadataNode.broker(growing.image, broker, true));
    }

    for (int index = 0; index < 2; index++) {
      PartitionId partition = new PartitionId(id, index);
      assertThat(growing.image.partition(partition).replicas()).containsExactlyInAnyOrder(1, 2, 3);
      assertThat(MinIsr.of(growing.image, name)).isEqualTo(1);
      growing.decide(growing.alterIsr(partition, 1, 2));
    }
    assertThat(MinIsr.of(growing.image, name)).isEqualTo(2);
    assertThat(growing.delta.changedConfigs()).containsExactly(ConfigResource.topic(name));
  }

  @Test
  void theTopicsOfServicesGainReplicasAndAUsersTopicDoesNot() {
    CommandRunner growing = new CommandRunner(1, new TreeMap<>()).brokers(1);
    Map<String, Integer> replicas =
        Map.of("_schemas", 3, "barnabas-connect-configs", 3, "_barnabas_tables", 3, "orders", 1);
    replicas.keySet().forEach(name -> growing.create(MetadataNode.topic(name, 1, -1)));

    for (int broker = 2; broker <= 4; broker++) {
      growing.decide(MetadataNode.broker(growing.image, broker, true));
    }

    replicas.forEach(
        (name, count) ->
            assertThat(growing.image.topic(name).partitions().getFirst().replicas())
                .as(name)
                .hasSize(count));
  }
}
