package barnabas.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreDiagnosisTest {
  @Test
  void theDoctorReportsTieredTopicsWithoutAStore(@TempDir Path folder) throws Exception {
    Path data = folder.resolve("data");
    try (var broker = new Broker(data, Map.of(TierConfigs.URL, folder + "/store"))) {
      broker.run("topics", "create", "old", "--config", "remote.storage.enable=true").done();
    }

    try (var broker = new Broker(data)) {
      assertThat(broker.run("doctor").out())
          .containsPattern("store +warning +Broker 1 lacks remote.log.storage.url");
    }
  }

  @Test
  void theDoctorReportsBrokersThatDoNotShareOneStore(@TempDir Path folder) throws Exception {
    var nodes = LocalNodes.of(3, 0);
    Path shared = folder.resolve("shared");
    List<String> failures = new CopyOnWriteArrayList<>();
    List<Server> running =
        Server.start(nodes, folder, Map.of(TierConfigs.URL, shared.toString()), failures::add);
    Supplier<String> doctor =
        () -> CommandResult.of("", "doctor", "-b", nodes.bootstrapServers()).out();
    try {
      assertThat(doctor.get()).containsPattern("store +ok");

      var keys = nodes.keys(3, folder);
      keys.put(TierConfigs.URL, folder.resolve("own").toString());
      running.removeLast().stop();
      running.add(Server.start(keys, failures::add));
      assertThat(doctor.get()).contains("[1, 2] and [3] have different stores");

      Files.move(shared, folder.resolve("unmounted"));
      assertThat(doctor.get()).containsPattern("Broker 1 can't use its store: .*mount it");
    } finally {
      running.forEach(Server::stopWithCluster);
    }
    assertThat(failures).isEmpty();
  }
}
