package barnabas.releases;

import barnabas.harness.Distribution;
import barnabas.harness.Folders;
import barnabas.harness.JavaProcess;
import barnabas.harness.Node;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
  private static final Pattern LISTENS = Pattern.compile("listens at.*?://(.*)\n");
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /// An exit code of `workshop/releases/build`.
  private static final int NO_HISTORY = 3;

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

  /// The distribution of a commit, which `workshop/releases/build` builds at its first use.
  static Release distribution(String commit) throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder(REPOSITORY.resolve("workshop/releases/build").toString(), commit)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String launcher = build.inputReader().readAllAsString().strip();
    int code = build.waitFor();
    Assumptions.assumeFalse(code == NO_HISTORY, "this clone lacks commit " + commit);
    if (code != 0) {
      throw new IllegalStateException("release " + commit + " does not build");
    }
    return built(Path.of(launcher));
  }

  /// The release of a commit, with the libraries that the module's POM names for it.
  ///
  /// Where there is no history (a download without `.git`, a shallow clone) the test is skipped.
  static Release of(String commit) throws IOException {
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

  private static void archive(String commit, Path archive) throws IOException {
    String said = run("git", "archive", "--format=zip", "-o", archive.toString(), commit);
    if (!Files.exists(archive)) {
      String missing =
          ("release %s can't be built: this copy of the repository lacks its history (%s); get it"
                  + " with `git fetch --unshallow`, or clone the repository")
              .formatted(commit, said.strip());
      Assumptions.abort(missing);
    }
  }

  private static void compile(Path sources, Path classes) throws IOException {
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
                JavaProcess.tool("java"),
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

  private static String run(String... command) {
    return Program.run(REPOSITORY, "", List.of(command)).output();
  }

  /// Starts a broker and waits until it serves or has given up.
  ///
  /// @param settings `key=value` each
  Node start(List<Path> directories, String... settings) throws IOException {
    List<String> given = new ArrayList<>(List.of(settings));
    given.add("listeners=PLAINTEXT://127.0.0.1:0");
    given.add("log.dirs=" + String.join(",", directories.stream().map(Path::toString).toList()));
    Node node = launch(given);
    Wait.until("the start of a broker", TIMEOUT, () -> !node.isAlive() || !address(node).isEmpty());
    return node;
  }

  /// Starts a node of a cluster and waits until it serves.
  Node startNode(Map<String, String> keys) throws IOException {
    Node node = launchNode(keys);
    return node.awaitReady(TIMEOUT, () -> !address(node).isEmpty());
  }

  /// Starts a node of a cluster without waiting for it.
  Node launchNode(Map<String, String> keys) throws IOException {
    return launch(
        keys.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList());
  }

  /// Where a node listens; empty if it has refused to start.
  static String address(Node node) throws IOException {
    Matcher line = LISTENS.matcher(node.output());
    return line.find() ? line.group(1).strip() : "";
  }

  static void stopCleanly(Node node) throws InterruptedException {
    if (node.stop(TIMEOUT) != 0) {
      throw new IllegalStateException("the broker did not stop cleanly; see " + node.log());
    }
  }

  private Node launch(List<String> settings) throws IOException {
    List<String> java =
        JavaProcess.command(
            128, classPath, "--sun-misc-unsafe-memory-access=allow", "barnabas.host.Main");
    Path log = Files.createTempFile(TARGET, "broker", ".log");
    var node = new Node(Distribution.withOverrides(java), log, settings);
    JavaProcess.atTheEnd(node::close);
    return node.start();
  }
}
