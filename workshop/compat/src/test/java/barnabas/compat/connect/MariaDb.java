package barnabas.compat.connect;

import barnabas.compat.harness.Scenarios;
import barnabas.harness.Folders;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Debian's MariaDB on a free port, with a binary log of rows. Owned by the test's thread.
final class MariaDb implements AutoCloseable {
  private final int port = Ports.free();
  private final Path folder = Folders.temporary();
  private final Node server;

  MariaDb() throws IOException {
    Program.mustRun(
        folder,
        command("mariadb-install-db", "--auth-root-authentication-method=normal --skip-test-db"));
    String options =
        "--bind-address=127.0.0.1 --port=%d --socket=%s".formatted(port, folder.resolve("socket"))
            + " --server-id=1 --log-bin=binlog --binlog-format=ROW";
    server = Node.serve(command("/usr/sbin/mariadbd", options), port);
  }

  int port() {
    return port;
  }

  void sql(String statements) {
    Program.Ended ended =
        Program.run(
            folder,
            statements,
            List.of("mariadb", "--no-defaults", "-uroot", "-h127.0.0.1", "-P" + port));
    Scenarios.check(ended.code() == 0, statements + " failed: " + ended.output());
  }

  @Override
  public void close() {
    server.kill();
  }

  private List<String> command(String program, String options) {
    return Stream.concat(
            Stream.of(
                program,
                "--no-defaults",
                "--datadir=" + folder.resolve("data"),
                "--user=" + System.getProperty("user.name"),
                "--skip-name-resolve",
                "--innodb-log-file-size=8M"),
            Stream.of(options.split(" ", -1)))
        .toList();
  }
}
