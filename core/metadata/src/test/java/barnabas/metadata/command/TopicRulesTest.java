package barnabas.metadata.command;

import static barnabas.metadata.command.AlterConfigs.ChangeKind.DELETE;
import static barnabas.metadata.command.AlterConfigs.ChangeKind.SET;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRulesTest {
  private final CommandRunner cluster =
      new CommandRunner().level(Features.TOPIC_RULES_LEVEL).brokers(3);

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
      retention.ms=..1000;                 retention.ms;              1000;           true
      retention.ms = 1 .. 1000 ,;          retention.ms;              1001;           false
      retention.ms=..1000;                 retention.ms;              -1;             false
      retention.ms=1000..;                 retention.ms;              -1;             true
      retention.ms=..1000|-1;              retention.ms;              -1;             true
      retention.ms=..1000;                 segment.ms;                1000;           false
      retention.bytes=..1000;              retention.bytes;           -7;             false
      local.retention.ms=..1000;           local.retention.ms;        5;              false
      cleanup.policy=delete;               cleanup.policy;            compact,delete; false
      cleanup.policy=delete;               cleanup.policy;            '';             false
      cleanup.policy=delete|compact;       cleanup.policy;            compact,delete; true
      min.cleanable.dirty.ratio=0.1..0.5;  min.cleanable.dirty.ratio; 1e-9;           false
      min.cleanable.dirty.ratio=0.1..0.5;  min.cleanable.dirty.ratio; .25;            true
      min.insync.replicas=2..;             min.insync.replicas;       2;              false
      preallocate=false;                   preallocate;               FALSE;          true
      """)
  void theValueInForceMustBeWithinItsBounds(
      String rule, String key, String value, boolean allowed) {
    assertThat(rule("configs", rule)).isEqualTo(Verdict.NONE);

    assertThat(cluster.created("t", 1, 1, key, value).code())
        .isEqualTo(allowed ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "configs; retention.sm=1..",
        "configs; retention.ms",
        "configs; retention.ms=..7d",
        "configs; segment.ms=1..,segment.ms=..5",
        "configs; cleanup.policy=keep",
        "partitions; 5..1",
        "partitions; ..",
        "partitions; 1-5",
        "name.pattern; (a",
        "exempt.pattern; ((a{1,1000}){1000,}){1,1000}"
      })
  void anInvalidRuleIsRefused(String name, String value) {
    assertThat(rule(name, value).message()).contains("Invalid value", "topic.rules." + name);
  }

  @Test
  void aRefusalNamesItsRule() {
    rule("name.pattern", "shop[.].{1,200}");
    rule("partitions", "1..48");
    rule("replication.factor", "3");

    assertThat(cluster.created("my.shop.a", 1, 3).message()).contains("topic.rules.name.pattern");
    assertThat(cluster.created("shop.a", 100, 3).message())
        .isEqualTo("A partition count of 100 violates topic.rules.partitions (1..48).");
    assertThat(cluster.created("shop.a", 1, 2).message())
        .contains("topic.rules.replication.factor");
    assertThat(cluster.created("shop.a", -1, -1)).isEqualTo(Verdict.NONE);
  }

  @Test
  void onlyTheChangesOfAnOlderTopicAreChecked() {
    cluster.created("t", 5, 2, "retention.ms", "5000");
    var topic = ConfigResource.topic("t");
    rule("configs", "retention.ms=..1000");
    rule("partitions", "1");
    rule("replication.factor", "3..");

    assertThat(cluster.alter(topic, "segment.ms", SET, "5")).isEqualTo(Verdict.NONE);
    assertThat(cluster.alter(topic, "retention.ms", DELETE, null).message())
        .startsWith("The default retention.ms=604800000 violates");
    assertThat(cluster.decide(CommandRunner.move("t", List.of(3, 1))).partitions())
        .noneMatch(Verdict::refused);
    assertThat(cluster.decide(CommandRunner.move("t", List.of(1))).partitions())
        .allMatch(Verdict::refused);
    assertThat(
            cluster
                .decide(
                    new CreatePartitions(List.of(new CreatePartitions.Wanted("t", 6, null)), true))
                .topics()
                .getFirst()
                .refusal()
                .message())
        .contains("topic.rules.partitions");
  }

  @Test
  void thePlatformsTopicsCopiesAndListedNamesAreExempt() {
    rule("name.pattern", "none");
    rule("exempt.pattern", "dlq[.].*");

    assertThat(List.of("__consumer_offsets", "_schemas", "barnabas-connect-configs", "dlq.q"))
        .noneMatch(name -> cluster.created(name, 1, 1).refused());
    assertThat(cluster.created("copy", 1, 1, "import.source", "a backup")).isEqualTo(Verdict.NONE);
  }

  @Test
  void aReassignmentCannotLowerTheInSyncMinimumBelowItsRule() {
    rule("configs", "min.insync.replicas=2..");
    cluster.created("t", 1, 3);

    var moved = cluster.decide(CommandRunner.move("t", List.of(1)));

    assertThat(moved.partitions().getFirst().message()).contains("min.insync.replicas=1 violates");
  }

  private Verdict rule(String name, String value) {
    return cluster.alter(ConfigResource.ALL_BROKERS, "topic.rules." + name, SET, value);
  }
}
