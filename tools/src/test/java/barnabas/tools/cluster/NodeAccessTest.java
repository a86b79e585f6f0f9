package barnabas.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.LocalNodes;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests access to a plaintext broker and to a controller whose listener requires authentication.
class NodeAccessTest {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=node password=secret user_node=secret;";

  @TempDir Path folder;

  @Test
  void aControllerIsAskedWithPropertiesOfItsOwn() throws Exception {
    Path config =
        Files.writeString(
            folder.resolve("controller.properties"),
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + LOGIN);
    String voter = "127.0.0.1:" + LocalNodes.freePort();

    try (var _ = node("1", "controller", "VOTERS://" + voter, voter);
        var broker = node("2", "broker", "PLAINTEXT://127.0.0.1:0", voter)) {
      CommandResult without = broker.run("cluster", "releases");
      CommandResult with = broker.run("cluster", "releases", "--controller-config=" + config);

      assertThat(without.err()).contains("node 1 can't be asked", "--controller-config FILE");
      assertThat(with.done()).anyMatch(line -> line.contains(voter));
      assertThat(broker.run("cluster", "restart", "--node=1", "--execute", "--hold=2s").err())
          .as("a restart waits for a node that does not answer")
          .containsPattern("gave up after .*: node 1 can't be asked");
    }
  }

  private Broker node(String id, String role, String listener, String voter) throws Exception {
    return new Broker(
        folder.resolve(role),
        Map.of(
            "node.id",
            id,
            "process.roles",
            role,
            "listeners",
            listener,
            "controller.quorum.voters",
            "1@" + voter,
            "controller.listener.names",
            "VOTERS",
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,VOTERS:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN",
            "sasl.mechanism.controller.protocol",
            "PLAIN",
            "listener.name.voters.plain.sasl.jaas.config",
            LOGIN));
  }
}
