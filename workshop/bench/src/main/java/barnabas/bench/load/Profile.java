package barnabas.bench.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Records a broker's threads with JDK Flight Recorder during a measurement.
///
/// @param jdk the JDK whose `jcmd` and `jfr` are used
/// @param file the file for the recording
public record Profile(Path jdk, Path file) {
  private static final List<String> VIEWS =
      List.of("cpu-time-hot-methods", "allocation-by-class", "allocation-by-site");

  public void begin(long pid) throws IOException, InterruptedException {
    run(
        "jcmd",
        pid + "",
        "JFR.start",
        "name=bench",
        "settings=profile",
        "jdk.CPUTimeSample#enabled=true");
  }

  public void end(long pid) throws IOException, InterruptedException {
    run("jcmd", pid + "", "JFR.stop", "name=bench", "filename=" + file.toAbsolutePath());
    for (String view : VIEWS) {
      run("jfr", "view", "--width", "140", "--truncate", "beginning", view, file.toString());
    }
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(jdk.resolve("bin").resolve(program).toString()));
    command.addAll(List.of(arguments));
    var process = new ProcessBuilder(command).inheritIO().start();
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed");
    }
  }
}
