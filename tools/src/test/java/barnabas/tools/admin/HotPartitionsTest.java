package barnabas.tools.admin;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.facts.Activity;
import barnabas.client.ClientSettings;
import barnabas.tools.Broker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real broker's hot partition, in the commands and in [Activity].
class HotPartitionsTest {
  /// It would reverse the text that follows in a terminal.
  private static final String OVERRIDE = Character.toString(0x202e);

  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(folder, Map.of("offsets.topic.num.partitions", "1"));
    broker.run("topics", "create", "views", "calm", "--partitions", "4").done();
    broker.input("a\n", "produce", "calm", "-p", "0").done();
    broker.run("consume", "calm", "-g", "readers", "--from", "earliest").done();
    broker.input("b\nc\n", "produce", "calm", "-p", "0").done();
    String lines = ("v".repeat(1_000) + "\n").repeat(4_000);
    broker.input(lines, "produce", "views", "-k", "bot" + OVERRIDE, "-X", "client.id=site").done();
  }

  @Test
  void topicsDescribeNamesTheKeyAndTheProducer() {
    List<String> lines = broker.run("topics", "describe", "views").done();

    assertThat(lines)
        .anyMatch(line -> line.matches("Partition \\d of views is hot: it gets 100%.*"))
        .anyMatch(line -> line.matches("bot\\S+ +100%"))
        .anyMatch(line -> line.matches("site +User:ANONYMOUS +127.0.0.1 +100%"))
        .anyMatch(line -> line.contains("quotas set --client site producer_byte_rate="))
        .noneMatch(line -> line.contains(OVERRIDE));
    assertThat(broker.run("topics", "describe", "views", "--json").out())
        .contains("\"producers\":[{\"clientId\":\"site\",");
    assertThat(broker.run("topics", "describe", "calm", "--json").out())
        .contains("\"hotPartition\":null");
  }

  @Test
  void theClustersAdviceNamesTheTopic() {
    assertThat(broker.run("cluster").done())
        .anyMatch(line -> line.contains("of views is hot"))
        .noneMatch(line -> line.contains("calm"));
  }

  @Test
  void aBrokerThatIsNotThereIsLeftOut() {
    Map<String, String> settings = Map.of("bootstrap.servers", broker.address);
    try (var admin = new BlockingAdmin(new ToolLoop(settings), ClientSettings.of(settings))) {
      var activity = new Activity(admin, List.of(1, 7));

      assertThat(activity.cluster(0).nodes()).hasSize(1);
      assertThat(activity.cluster(0).history()).isNotEmpty();
      assertThat(activity.topics().byName().get("views").skewed()).isTrue();
      assertThat(activity.topics().byName().get("calm").lagRecords()).isEqualTo(2);
      assertThat(activity.groups().silentBrokers()).containsExactly(7);
      assertThat(activity.groups().groups())
          .singleElement()
          .matches(group -> group.lagRecords() == 2);
      assertThat(activity.group("readers", 0).history().getLast().lagRecords()).isPositive();
      assertThat(activity.topic("calm", 0).partitions()).hasSize(4);
    }
  }
}
