package barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.StartRefused;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The console while one of three nodes is down.
@Tag("slow")
class FailedNodeTest {
  @Test
  void viewsShowWhatIsMissingAndAScanContinuesWhenItIsBack(@TempDir Path folder)
      throws IOException, StartRefused {
    LocalNodes nodes = LocalNodes.of(3, 0);
    List<Server> servers =
        new ArrayList<>(
            Server.start(
                nodes, folder, Map.of("schema.registry.listener", "127.0.0.1:0"), _ -> {}));
    try {
      var api = new ApiClient(servers.getFirst().consoleUrl());
      api.send("POST topics", "{'name':'lone','partitions':3,'replicas':1}").done();
      api.send(
              "POST topics/lone/records",
              "{'records':[{'partition':0},{'partition':1},{'partition':2}]}")
          .done();
      api.send(
              "POST groups/stuck/reset",
              "{'topics':[{'topic':'lone','to':'earliest'}],'confirm':'stuck'}")
          .done();

      servers.removeLast().stop();
      JsonNode overview =
          api.once("overview", answer -> answer.text().contains("Node 3 is down")).done();
      JsonNode page = api.get("topics/lone/records");

      assertThat(overview.path("health").asText()).isEqualTo("UNAVAILABLE");
      assertThat(api.get("topics").findValuesAsText("offline")).containsExactly("0", "1");
      assertThat(page.path("records")).hasSize(2);
      assertThat(page.path("offlinePartitions")).hasSize(1);
      assertThat(api.send("GET topics/lone/records.jsonl", "").refused(503)).contains("offline");
      assertThat(
              api.once("groups", answer -> answer.text().contains("\"incomplete\":true"))
                  .done()
                  .findValuesAsText("lagRecords"))
          .containsExactly("2");

      servers.add(Server.start(nodes.keys(3, folder), _ -> {}));
      String next = "topics/lone/records?cursor=" + page.path("cursor").asText();
      JsonNode rest =
          api.once(next, answer -> answer.text().contains("\"offlinePartitions\":[]")).done();

      assertThat(rest.findValues("partition")).containsExactly(page.at("/offlinePartitions/0"));
    } finally {
      servers.parallelStream().forEach(Server::stopWithCluster);
    }
  }
}
