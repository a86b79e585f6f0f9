package barnabas.log.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

final class ChecksummedFileTest {

  @Test
  void aReplacedFileSurvivesAPowerCut() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      var world = new SimWorld(seed, SimTuning.CALM);
      SimNode node = world.node("node");
      var loop = node.loop("loop");
      Disk.Task<String> replace =
          folder -> {
            ChecksummedFile.replace(folder, "", "file", UTF_8.encode("new"));
            return "file";
          };
      loop.post(
          () -> node.disk("data").run(loop, 0, replace, Outcome.of(_ -> {}, Assertions::fail)));
      world.runFor(10);

      node.cutPower();

      assertThat(node.medium("data").exists("file")).isTrue();
      assertThat(node.medium("data").bytes("file")).isEqualTo(UTF_8.encode("new"));
    }
  }

  @Test
  void thatTestRevealsAFolderThatIsNotSyncedAfterTheRename() throws Exception {
    Object test = new Mutant("sim.ports.SimFolder", "sync").create(getClass());

    assertThat(Mutant.fails(test, "aReplacedFileSurvivesAPowerCut")).isTrue();
  }
}
