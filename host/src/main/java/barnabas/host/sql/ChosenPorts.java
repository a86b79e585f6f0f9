package barnabas.host.sql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/// The ephemeral ports that the SQL server last bound, or 0. They are stored in `sql.dir` so that
/// the server keeps its address across restarts. The file is only a hint: without it, new ports are
/// chosen.
record ChosenPorts(int rest, int postgres) {
  private static final String FILE = "ports";
  private static final Pattern TEXT = Pattern.compile("rest=(\\d{1,5})\\s+postgres=(\\d{1,5})\\s*");
  private static final int PORT_MAX = 65_535;
  private static final ChosenPorts NONE = new ChosenPorts(0, 0);

  static ChosenPorts read(Path directory) {
    try {
      Matcher text = TEXT.matcher(Files.readString(directory.resolve(FILE)));
      return text.matches() ? new ChosenPorts(port(text.group(1)), port(text.group(2))) : NONE;
    } catch (IOException _) {
      return NONE;
    }
  }

  void write(Path directory) {
    try {
      Files.writeString(directory.resolve(FILE), "rest=" + rest + "\npostgres=" + postgres + "\n");
    } catch (IOException e) {
      LoggerFactory.getLogger(ChosenPorts.class)
          .warn(
              "failed to store the SQL server's ports; they will change at the next restart:"
                  + " {}",
              e.toString());
    }
  }

  private static int port(String digits) {
    int port = Integer.parseInt(digits);
    return port <= PORT_MAX ? port : 0;
  }
}
