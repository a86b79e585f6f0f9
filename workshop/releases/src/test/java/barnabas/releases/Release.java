package barnabas.releases;

import barnabas.harness.Folders;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Assumptions;

/// A release that is run as a process of its own: today's, or one of the past, which is compiled
/// from the repository's history at its first use and kept in `target`.
final class Release {
  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path REPOSITORY = TARGET.resolveSibling("../..").normalize();
  private static final List<String> ROOMS =
      List.of(
          "wire",
          "record",
          "world",
          "auth",
          "link",
          "log",
          "quorum",
          "metadata",
          "replica",
          "coordinator",
          "broker",
          "sockets",
          "security",
          "host");
  private static final Pattern SCHEMA_PACKAGE =
      Pattern.compile("<schema.package>([^<]+)</schema.package>");
  private static final String WHERE = "listens at";

  private final String classPath;

  private Release(String classPath) {
    this.classPath = classPath;
  }

  /// What is built from today's sources.
  static Release today() {
    return new Release(System.getProperty("java.class.path"));
  }

  /// The release in a checkout that is built already.
  static Release built(Path launcher) throws IOException {
    return new Release(jars(launcher.resolveSibling("tools/target/dist")));
  }

  /// The release of a commit, with the libraries that the module's POM names for it.
  ///
  /// Where there is no history (a download without `.git`, a shallow clone) the test is skipped.
  static Release of(String commit) throws IOException, InterruptedException {
    Path folder = TARGET.resolve("releases").resolve(commit);
    Path classes = folder.resolve("classes");
    if (!Files.exists(folder.resolve("built"))) {
      Path archive = folder.resolve("sources.zip");
      Folders.delete(folder);
      Files.createDirectories(classes);
      archive(commit, archive);
      Folders.unpack(archive, folder.resolve("sources"));
      compile(folder.resolve("sources"), classes);
      Files.createFile(folder.resolve("built"));
    }
    return new Release(classes + File.pathSeparator + libraries());
  }

  private static void archive(String commit, Path archive)
      throws IOException, InterruptedException {
    String said = run("git", "archive", "--format=zip", "-o", archive.toString(), commit);
    if (!Files.exists(archive)) {
      String missing =
          ("release %s can't be built: this copy of the repository lacks its history (%s); get it"
                  + " with `git fetch --unshallow`, or clone the repository")
              .formatted(commit, said.strip());
      Assumptions.abort(missing);
    }
  }

  private static void compile(Path sources, Path classes) throws IOException, InterruptedException {
    Path generator = classes.resolveSibling("generator");
    javac(generator, List.of(sources.resolve("workshop/generator/src/main/java")));
    List<Path> roots = new ArrayList<>();
    for (String space : ROOMS) {
      Path main = sources.resolve(space).resolve("src/main");
      if (!Files.exists(main)) {
        // Not every release has every module.
        continue;
      }
      roots.add(main.resolve("java"));
      if (Files.exists(main.resolve("schema"))) {
        Path generated = sources.resolve(space).resolve("generated");
        Matcher its = SCHEMA_PACKAGE.matcher(Files.readString(sources.resolve(space + "/pom.xml")));
        if (!its.find()) {
          throw new IllegalStateException(space + " has schemas without a package");
        }
        String said =
            run(
                java(),
                "-cp",
                generator.toString(),
                "barnabas.generator.Main",
                main.resolve("schema").toString(),
                generated.toString(),
                its.group(1));
        if (!Files.exists(generated)) {
          throw new IllegalStateException("no messages were generated: " + said);
        }
        roots.add(generated);
      }
      if (Files.exists(main.resolve("resources"))) {
        Folders.copy(main.resolve("resources"), classes);
      }
    }
    javac(classes, roots);
  }

  private static void javac(Path into, List<Path> roots) throws IOException {
    Files.createDirectories(into);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-nowarn",
                "-proc:none",
                "-d",
                into.toString(),
                "-cp",
                libraries(),
                "-XDstringConcat=inline"));
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
      }
    }
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    if (code != 0) {
      throw new IllegalStateException("the release does not compile; the errors are above");
    }
  }

  private static String libraries() throws IOException {
    return jars(TARGET.resolve("libraries"));
  }

  private static String jars(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      Stream<String> jars = files.map(Path::toString).filter(name -> name.endsWith(".jar"));
      return String.join(File.pathSeparator, jars.sorted().toList());
    }
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(REPOSITORY.toFile())
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return said;
  }

  /// Starts a broker and waits until it serves or has given up.
  ///
  /// @param settings `key=value` each
  Running start(List<Path> directories, String... settings) throws IOException {
    List<String> given = new ArrayList<>(List.of(settings));
    given.add("listeners=PLAINTEXT://127.0.0.1:0");
    given.add("log.dirs=" + String.join(",", directories.stream().map(Path::toString).toList()));
    return launch(given);
  }

  /// Starts a node of a cluster and waits until it serves.
  Running startNode(Map<String, String> keys) throws IOException {
    List<String> given = new ArrayList<>();
    keys.forEach((key, value) -> given.add(key + "=" + value));
    Running node = launch(given);
    if (node.address().isEmpty()) {
      throw new IOException("the node did not start:\n" + node.said());
    }
    return node;
  }

  private Running launch(List<String> given) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                java(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                classPath,
                "barnabas.host.Main"));
    for (String each : given) {
      command.add("--override");
      command.add(each);
    }
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    StringBuilder said = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      said.append(line).append('\n');
      if (line.contains(WHERE)) {
        Thread.ofPlatform().daemon().start(() -> discard(output));
        return new Running(
            process, line.substring(line.indexOf("://") + 3).strip(), said.toString());
      }
    }
    return new Running(process, "", said.toString());
  }

  /// A broker whose log is not read stands still when the pipe is full.
  private static void discard(BufferedReader output) {
    try {
      output.transferTo(Writer.nullWriter());
    } catch (IOException _) {
      // The process was killed.
    }
  }

  /// A broker's process.
  ///
  /// @param address where it listens; empty if it has refused to start
  /// @param said all that it has said until then
  record Running(Process process, String address, String said) implements AutoCloseable {

    /// Has it stop cleanly, and waits for that.
    void stop() throws InterruptedException {
      process.toHandle().destroy();
      if (process.waitFor() != 0) {
        throw new IllegalStateException("the broker did not stop cleanly");
      }
    }

    /// Ends it at once, and waits for that.
    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }
}
