package barnabas.compat.connect;

import barnabas.compat.harness.Scenarios;
import barnabas.harness.Folders;
import barnabas.harness.JavaProcess;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Debian's PostgreSQL on a free port, with logical decoding. Owned by the test's thread. The
/// superuser needs no password; every other role does.
public final class Postgres implements AutoCloseable {
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final boolean AS_ROOT = System.getProperty("user.name").equals("root");

  private final int port = Ports.free();
  private final Path programs;
  private final Path folder;
  private Process server;

  public Postgres() throws IOException {
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      programs =
          versions
              .map(version -> version.resolve("bin"))
              .filter(bin -> Files.exists(bin.resolve("initdb")))
              .max(Comparator.naturalOrder())
              .orElseThrow();
    }
    folder = Folders.temporary();
    if (AS_ROOT) {
      Program.mustRun(folder, List.of("chown", "nobody", folder.toString()));
    }
    Program.mustRun(
        folder, unprivileged("initdb", "-D data -U postgres -E UTF8 --locale=C --no-sync"));
    Files.writeString(
        folder.resolve("data/pg_hba.conf"),
        """
        host all postgres 127.0.0.1/32 trust
        host all all 127.0.0.1/32 scram-sha-256
        """);
    server = launch();
    JavaProcess.atTheEnd(this::kill);
    awaitAnswer();
  }

  public int port() {
    return port;
  }

  /// The rows of the last statement, with `|` between the columns.
  public List<String> sql(String statements) {
    Program.Ended ended = Program.run(folder, statements, client());
    Scenarios.check(ended.code() == 0, statements + " failed: " + ended.output());
    return ended.output().lines().toList();
  }

  /// A `psql` that stays connected, and reads statements from its input.
  public Process session() throws IOException {
    return new ProcessBuilder(client()).redirectErrorStream(true).start();
  }

  /// SIGKILL for the server and all its backends.
  public void kill() {
    List<ProcessHandle> backends = server.descendants().toList();
    server.destroyForcibly();
    backends.forEach(ProcessHandle::destroyForcibly);
    server.onExit().join();
  }

  /// Starts it after a kill, and waits until it has recovered.
  public void restart() {
    server = launch();
    awaitAnswer();
  }

  /// An immediate shutdown, which unlike a kill gives the shared memory back.
  @Override
  public void close() {
    Program.run(folder, "", unprivileged("pg_ctl", "stop -D data -m immediate"));
    kill();
  }

  private Process launch() {
    String options =
        "-D data -h 127.0.0.1 -p %d --unix_socket_directories= --wal_level=logical".formatted(port)
            + " --shared_buffers=16MB --dynamic_shared_memory_type=mmap";
    try {
      return new ProcessBuilder(unprivileged("postgres", options))
          .directory(folder.toFile())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitAnswer() {
    Scenarios.await(
        "PostgreSQL to answer; see " + folder.resolve("log"),
        Scenarios.RECOVERY_S,
        () -> {
          // It refuses to start while a backend of the killed server is still ending.
          if (!server.isAlive()) {
            server = launch();
          }
          return Program.run(folder, "SELECT 1", client()).code() == 0;
        });
  }

  private List<String> client() {
    return command("psql", "-XqAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -U postgres -p " + port);
  }

  /// PostgreSQL refuses to run as root.
  private List<String> unprivileged(String program, String arguments) {
    List<String> command = new ArrayList<>();
    if (AS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
    }
    command.addAll(command(program, arguments));
    return command;
  }

  private List<String> command(String program, String arguments) {
    return Stream.concat(
            Stream.of(programs.resolve(program).toString()), Stream.of(arguments.split(" ", -1)))
        .toList();
  }
}
