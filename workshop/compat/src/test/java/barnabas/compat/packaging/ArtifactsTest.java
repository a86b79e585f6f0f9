package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suites;
import barnabas.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The client and the testkit as applications have them, one jar each: they go together on a class
/// path, whichever is first, and with any version of Kafka's client.
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class ArtifactsTest {
  private static final String LETTERS =
      Stream.of("none", "gzip", "snappy", "lz4", "zstd")
          .flatMap(codec -> Stream.of("kafka " + codec, "barnabas " + codec))
          .toList()
          .toString();

  @TempDir static Path compiled;

  private static Path client() {
    return Checkout.ROOT.resolve("sdk/application/target/artifact/application.jar");
  }

  /// With all warnings, so that nothing is missing that the jars refer to; as an application for
  /// the earliest Java that they are made for.
  @BeforeAll
  static void compile() throws IOException {
    String source = Path.of("src/test/resources/Neighbours.java").toString();
    String path = classPath(List.of(client(), TestkitJarTest.jar()), kafka("2.8.2"));
    List<String> arguments =
        List.of("--release", "21", "-Xlint:all", "-Werror", "-d", compiled.toString());

    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                Stream.concat(arguments.stream(), Stream.of("-cp", path, source))
                    .toArray(String[]::new));

    assertThat(code).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "2.8.2, true",
    "2.8.2, false",
    "3.9.1, true",
    "3.9.1, false",
    "4.4.0, true",
    "4.4.0, false"
  })
  void theyGoTogetherInAnyOrder(String kafka, boolean clientFirst) throws IOException {
    List<Path> ours = List.of(client(), TestkitJarTest.jar());

    Program.Ended ended =
        Program.run(
            compiled,
            "",
            Suites.jvm(
                classPath(clientFirst ? ours : ours.reversed(), kafka(kafka)), "Neighbours"));

    assertThat(ended.output().lines().filter(line -> line.startsWith("[")))
        .as(ended.output())
        .containsExactly(LETTERS, LETTERS);
    assertThat(ended.code()).isZero();
  }

  private static String classPath(List<Path> ours, Path kafka) {
    return String.join(
        File.pathSeparator,
        Stream.concat(Stream.of(compiled), Stream.concat(ours.stream(), jars(kafka)))
            .map(Path::toString)
            .toList());
  }

  /// Where the jars are that a version of kafka-clients brings along.
  private static Path kafka(String version) {
    Path jars = Checkout.TARGET.resolve("java-" + version).toAbsolutePath();
    Suites.jars(Checkout.ROOT.resolve("workshop/compat/clients/java-" + version), jars).prepare();
    return jars;
  }

  private static Stream<Path> jars(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".jar")).toList().stream();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  /// Under the version of a release, these jars would change the projects that ask for it.
  @Test
  void theBuildInstallsTheJarsOnlyUnderTheirOwnVersion() throws IOException {
    assertThat(Files.readAllLines(Checkout.ROOT.resolve("pom.xml")))
        .filteredOn(line -> line.contains("<pomFile>"))
        .map(String::strip)
        .containsExactly("<pomFile>${artifact.folder}/pom.xml</pomFile>");
  }

  @Test
  void theClientHasNothingOfTheBrokerNorOfOthers() throws IOException {
    assertThat(classes(client()).keySet())
        .isNotEmpty()
        .allMatch(
            name ->
                name.matches(
                    "barnabas/(application|client|security|auth|sockets|world|record|wire)/.+"));
  }

  @Test
  void whatBothHaveIsTheSameToTheByte() throws IOException {
    Map<String, Long> ofTheClient = classes(client());
    Map<String, Long> ofTheTestkit = classes(TestkitJarTest.jar());

    ofTheClient.keySet().retainAll(ofTheTestkit.keySet());
    ofTheTestkit.keySet().retainAll(ofTheClient.keySet());

    assertThat(ofTheClient).isNotEmpty().isEqualTo(ofTheTestkit);
  }

  /// All files of a jar but its manifest, with their checksums.
  private static Map<String, Long> classes(Path path) throws IOException {
    Map<String, Long> checksums = new HashMap<>();
    try (var jar = new JarFile(path.toFile())) {
      jar.stream()
          .filter(entry -> !entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME))
          .forEach((ZipEntry entry) -> checksums.put(entry.getName(), entry.getCrc()));
    }
    return checksums;
  }
}
