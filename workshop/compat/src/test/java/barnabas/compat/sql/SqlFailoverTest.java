package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.ThreeNodes;
import barnabas.harness.Folders;
import barnabas.harness.Program;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [ShopQueries] on three nodes through faults, and compares their results with Kafka Streams.
@Tag("sql")
@Timeout(900)
class SqlFailoverTest {
  private enum Fault {
    FLINK,
    SERVER,
    /// The node dies, and its `sql.dir` is lost.
    NODE,
    /// The server stops cleanly, and resigns.
    STOP,
    /// The server and its Flink are suspended, and continue while another server is the leader.
    SUSPENSION
  }

  static LongStream seeds() {
    long first = Long.getLong("barnabas.seed", 1);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void resultsEqualThoseOfKafkaStreams(long seed) throws Exception {
    var random = new Random(seed);
    var records = new ShopRecords(random);
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.FLINK, Fault.SERVER, Fault.NODE));
    Collections.shuffle(faults, random);
    try (var nodes = ThreeNodes.start()) {
      var cluster = new SqlCluster(nodes, new Cli(List.of("-b", nodes.bootstrap())));
      for (Map.Entry<String, Integer> topic : ShopRecords.TOPICS.entrySet()) {
        nodes.create(topic.getKey(), topic.getValue());
      }
      cluster.cli.run("sql", "SHOW STREAMS");
      try (SqlUser user = cluster.userOfStandby()) {
        user.produce(records.nextRound());
        user.run(ShopQueries.SOURCES);
        ShopQueries.ALL.forEach(query -> user.start(query.create()));
      }

      for (Fault fault : faults) {
        cluster.inject(fault, records, random);
      }

      try (SqlUser user = cluster.userOfStandby()) {
        user.produce(records.end());
        ShopQueries.awaitResults(user, records);
        user.run("TERMINATE ALL;");
        nodes.await(
            "the deletion of the checkpoints",
            () ->
                nodes.admin().listTopics().names().get().stream()
                    .noneMatch(name -> name.startsWith("_barnabas_sql_checkpoints_")));
      }
    }
  }

  private record SqlCluster(ThreeNodes nodes, Cli cli) {
    /// Disturbs the leader while it has results to write.
    void inject(Fault fault, ShopRecords records, Random random) throws IOException {
      JsonNode leader = leader();
      nodes.await("two standbys", () -> standbys().size() == 2);
      List<String> standbys = standbys();
      try (var user = new SqlUser(nodes.bootstrap(), leader.get("url").asText())) {
        ShopQueries.awaitRunning(user);
        long before = rows(user);
        user.produce(records.nextRound());
        if (random.nextBoolean()) {
          user.eventually(() -> assertThat(rows(user)).isGreaterThan(before));
        }
        ProcessHandle server = ProcessHandle.of(leader.get("pid").asLong()).orElseThrow();
        int node = leader.get("node").asInt();
        System.out.println("injecting " + fault + " at node " + node);
        switch (fault) {
          case FLINK -> kill(server.children().findFirst().orElseThrow());
          case SERVER -> kill(server);
          case STOP -> {
            server.destroy();
            server.onExit().join();
            awaitSuccessor(standbys, records);
          }
          case SUSPENSION -> {
            List<ProcessHandle> both = Stream.concat(server.children(), Stream.of(server)).toList();
            both.forEach(process -> Program.signal("STOP", process));
            try {
              awaitSuccessor(standbys, records);
            } finally {
              both.forEach(process -> Program.signal("CONT", process));
            }
          }
          case NODE -> {
            List<ProcessHandle> children = server.children().toList();
            nodes.node(node).kill();
            kill(server);
            children.forEach(SqlCluster::kill);
            Folders.discard(nodes.directory(node, 0).resolve("sql"));
          }
        }
        user.produce(records.nextRound());
      }
      if (fault == Fault.NODE) {
        try (var user = new SqlUser(nodes.bootstrap(), leader().get("url").asText())) {
          ShopQueries.awaitRunning(user);
          user.produce(records.nextRound());
        }
        nodes.makeWhole();
      }
      nodes.await(
          "the return to the preferred server",
          () ->
              standbys().containsAll(standbys) && leader().get("node").equals(leader.get("node")));
    }

    SqlUser userOfStandby() {
      List<String> urls = new ArrayList<>();
      nodes.await("a standby", () -> urls.addAll(standbys()));
      return new SqlUser(nodes.bootstrap(), urls.getFirst());
    }

    /// Their URLs.
    private List<String> standbys() {
      return cli.run("sql --status")
          .lines()
          .map(line -> line.strip().split("\\s+", -1))
          .filter(fields -> fields.length > 2 && fields[1].equals("standby"))
          .map(fields -> fields[2])
          .toList();
    }

    /// Waits until one of the former standbys leads, and new results are written.
    private void awaitSuccessor(List<String> former, ShopRecords records) {
      nodes.await("a takeover", () -> !standbys().containsAll(former));
      try (var user = new SqlUser(nodes.bootstrap(), former.getFirst())) {
        ShopQueries.awaitRunning(user);
        long before = rows(user);
        user.produce(records.nextRound());
        user.eventually(() -> assertThat(rows(user)).isGreaterThan(before));
      }
    }

    private JsonNode leader() {
      List<JsonNode> found = new ArrayList<>();
      nodes.await(
          "a SQL server that runs the queries",
          () -> {
            JsonNode status = cli.json("sql --status");
            return ProcessHandle.of(status.get("pid").asLong()).isPresent() && found.add(status);
          });
      return found.getFirst();
    }

    private static long rows(SqlUser user) {
      return user.run("SHOW QUERIES;")
          .get("queries")
          .valueStream()
          .mapToLong(query -> user.explain(query.get("id").asText()).at("/tally/rows").asLong())
          .sum();
    }

    private static void kill(ProcessHandle process) {
      process.destroyForcibly();
      process.onExit().join();
    }
  }
}
