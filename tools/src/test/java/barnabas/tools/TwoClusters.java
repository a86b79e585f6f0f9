package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Two brokers with ACLs, and a folder.
public abstract class TwoClusters {
  protected static final String ALL_FIELDS = "%p %o %T %h %k %s";

  @TempDir protected Path folder;
  protected Broker source;
  protected Broker target;
  protected CraftedLogs logs;

  @BeforeEach
  void start() throws Exception {
    source = broker("source");
    target = broker("target");
    logs = new CraftedLogs(source);
  }

  @AfterEach
  void stop() {
    logs.close();
    source.close();
    target.close();
  }

  /// Runs a command whose arguments have no spaces.
  protected static CommandResult run(Broker broker, String command) {
    return broker.run(command.split(" ", -1));
  }

  protected void produce(String topic, String lines) {
    source.input(lines, "produce", topic, "-K", ":").done();
  }

  /// Gives the source an ACL, a quota, a user, and a group and a queue at offset 1 of a topic.
  protected void addSettings(String topic) {
    Stream.of(
            "acls add --user alice --role producer --topic " + topic,
            "quotas set --default-client producer_byte_rate=10485760",
            "queues set workers --attempts 3",
            "queues reset workers --topic " + topic + " --to-offset 1 --execute",
            "groups reset readers --topic " + topic + " --to-offset 1 --execute")
        .forEach(command -> run(source, command).done());
    source.input("alice's password\n", "users", "add", "alice").done();
  }

  protected void assertSame(String... commands) {
    for (String command : commands) {
      assertThat(run(target, command).done()).as(command).isEqualTo(run(source, command).done());
    }
  }

  protected void assertSameRecords(String topic) {
    assertThat(CraftedLogs.records(target, topic, ALL_FIELDS))
        .isNotEmpty()
        .isEqualTo(CraftedLogs.records(source, topic, ALL_FIELDS));
  }

  /// A broker whose user may do everything, except with its topic `secret`.
  protected Broker withHiddenTopic() throws Exception {
    var broker =
        new Broker(
            folder.resolve("hiding"),
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true"));
    Stream.of(
            "topics create secret",
            "topics create public",
            "acls add --user alice --role producer --topic secret")
        .forEach(command -> run(broker, command).done());
    return broker;
  }

  private Broker broker(String name) throws Exception {
    return new Broker(
        folder.resolve(name),
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "num.partitions", "1",
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "log.retention.ms", name.equals("source") ? "2592000000" : "60000"));
  }
}
