package barnabas.host.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChosenPortsTest {
  @TempDir private Path folder;

  @Test
  void portsOutliveTheBroker() {
    new ChosenPorts(40_001, 40_002).write(folder);

    assertThat(ChosenPorts.read(folder)).isEqualTo(new ChosenPorts(40_001, 40_002));
  }

  @Test
  void aDamagedFileLeavesTheChoiceOpen() throws IOException {
    for (String text : List.of("", "rest=40", "rest=99999\npostgres=70000\n")) {
      Files.writeString(folder.resolve("ports"), text);

      assertThat(ChosenPorts.read(folder)).isEqualTo(new ChosenPorts(0, 0));
    }
  }
}
