package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import barnabas.metadata.config.ConfigCatalogue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests reading settings from files, environment variables and overrides, in their various
/// formats.
class GivenSettingsTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final String PLAIN = "# für uns\nlog.dirs=/srv/données\nnum.partitions=3\n";

  @TempDir Path folder;

  private GivenSettings file(byte[]... parts) throws IOException, StartRefused {
    Path file = folder.resolve("server.properties");
    var bytes = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      bytes.write(part);
    }
    Files.write(file, bytes.toByteArray());
    return GivenSettings.merged(CommandLine.parse(List.of(file.toString())), Map.of(), CATALOGUE);
  }

  private GivenSettings file(String text) throws IOException, StartRefused {
    return file(text.getBytes(StandardCharsets.UTF_8));
  }

  private String refusal(String text) {
    StartRefused refused =
        catchThrowableOfType(
            StartRefused.class, () -> ServerSettings.checked(file(text), CATALOGUE));
    return refused.getMessage().replace(folder + "/", "").replaceFirst("^server.properties, ", "");
  }

  private String only(String text) throws IOException, StartRefused {
    return file(text).values().toString().replaceAll("^\\{|}$", "");
  }

  private static GivenSettings environment(Map<String, String> variables) throws StartRefused {
    return GivenSettings.merged(CommandLine.parse(List.of()), variables, CATALOGUE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
  void aFileSaysTheSameInEveryUnicodeEncoding(String encoding) throws Exception {
    Charset charset = Charset.forName(encoding);
    Map<String, String> expected = Map.of("log.dirs", "/srv/données", "num.partitions", "3");

    GivenSettings plain = file(PLAIN.getBytes(charset));
    GivenSettings marked = file("\uFEFF".getBytes(charset), PLAIN.getBytes(charset));
    GivenSettings keyFirst = file(("\uFEFF" + PLAIN.substring(10)).getBytes(charset));

    assertThat(plain.values()).isEqualTo(expected);
    assertThat(marked).isEqualTo(plain);
    assertThat(keyFirst.values()).isEqualTo(expected);
    assertThat(plain.warnings()).isEmpty();
  }

  @Test
  void whatCannotBeUtf8IsReadAsWindows1252AndSaysSo() throws Exception {
    Charset windows = Charset.forName("windows-1252");

    GivenSettings all = file(PLAIN.getBytes(windows));
    GivenSettings commentOnly =
        file(
            "# für uns\n".getBytes(windows),
            "log.dirs=/données\n".getBytes(StandardCharsets.UTF_8));

    assertThat(all.values()).containsEntry("log.dirs", "/srv/données");
    assertThat(all.warnings())
        .singleElement()
        .asString()
        .endsWith("server.properties, line 2: log.dirs is not UTF-8; it is read as Windows-1252");
    assertThat(commentOnly.values()).containsEntry("log.dirs", "/données");
    assertThat(commentOnly.warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r", " \t\r\n", "\n\n\n", "\u00A0\n"})
  void linesEndAsTheSystemThatSavedThemEndsThem(String end) throws Exception {
    GivenSettings given = file(PLAIN.replace("\n", end));

    assertThat(given.values()).isEqualTo(Map.of("log.dirs", "/srv/données", "num.partitions", "3"));
  }

  @Test
  void aValueIsWhatAPersonMeans() throws Exception {
    assertThat(only("num.partitions = 3 # as many as there are brokers"))
        .isEqualTo("num.partitions=3");
    assertThat(only("num.partitions: \"3\"")).isEqualTo("num.partitions=3");
    assertThat(only("NUM.Partitions=3")).isEqualTo("num.partitions=3");
    assertThat(only("KAFKA_NUM_PARTITIONS=3")).isEqualTo("num.partitions=3");
    assertThat(only("log.dirs=\"/srv/a #1\" # with a number")).isEqualTo("log.dirs=/srv/a #1");
    assertThat(only("log.dirs='/srv/a'")).isEqualTo("log.dirs=/srv/a");
    assertThat(only("log.dirs=/srv/a\\ \\#1")).isEqualTo("log.dirs=/srv/a #1");
    assertThat(only("log.dirs=/srv/a#1")).isEqualTo("log.dirs=/srv/a#1");
    assertThat(only("log.dirs=/a,\\\n    /b")).isEqualTo("log.dirs=/a,/b");
    assertThat(only("log.dirs=/srv/donn\\u00e9es")).isEqualTo("log.dirs=/srv/données");
    assertThat(only("broker.rack=a\\\\b")).isEqualTo("broker.rack=a\\b");
    assertThat(only("broker.rack=# none")).isEqualTo("broker.rack=");
    assertThat(only("broker.rack=\\\"a\\\"")).isEqualTo("broker.rack=\"a\"");
    assertThat(only("ssl.key.password=\"a\" #b")).isEqualTo("ssl.key.password=\"a\" #b");
  }

  @Test
  void whatWouldBeMisreadIsRefusedWithItsPlaceAndTheRightSpelling() {
    assertThat(refusal("{\"log.dirs\": \"/a\"}"))
        .startsWith("line 1: this is JSON; write key=value");
    assertThat(refusal("<properties>")).startsWith("line 1: this is XML; write key=value");
    assertThat(refusal("[server]"))
        .startsWith("line 1: this begins a section, which properties files don't have; write");
    assertThat(refusal("log:\n  dirs: /a"))
        .startsWith("line 1: this begins a block of YAML; write key=value");
    assertThat(refusal("log.dirs:\n  - /a"))
        .startsWith("line 1: this begins a block of YAML; write key=value");
    assertThat(refusal("num.partitions: 3\n---\n"))
        .startsWith("line 2: this is YAML; write key=value");
    assertThat(refusal("\n\"log.dirs=/a,/b\""))
        .startsWith("line 2: the line is in quotes; write key=value");
    assertThat(refusal("log.dirs;/a"))
        .startsWith("line 1: 'log.dirs;/a' is not a valid key; write key=value");
    assertThat(refusal("log.dirs=/a,\\ \n  /b"))
        .startsWith("line 1: there are spaces after the \\ that continues the line");
    assertThat(refusal("log.dirs=C:\\users"))
        .startsWith("line 1: \\u needs four hexadecimal digits");
    assertThat(refusal("log.dirs=C:\\\\data"))
        .startsWith("line 1: log.dirs: 'C:\\data' is not expanded");
    assertThat(refusal("log.dirs=~/data")).startsWith("line 1: log.dirs: '~/data' is not expanded");
    assertThat(refusal("log.dirs=/data/${HOSTNAME}"))
        .startsWith("line 1: log.dirs: '/data/${HOSTN");
    assertThat(refusal("log.dirs=/a;/b")).startsWith("line 1: log.dirs: '/a;/b' is not expanded");
    assertThat(refusal("log.dirs=\"/a\",\"/b\""))
        .startsWith("line 1: log.dirs: '\"/a\"' is not expanded");
    assertThat(refusal("log.dirs=,")).startsWith("line 1: log.dirs names no folder");
    assertThat(refusal("\nnum.partitions=1,000"))
        .startsWith("line 2: Invalid value 1,000 for configuration num.partitions");
    assertThat(refusal("\n\nlisteners=9092"))
        .startsWith("line 3: listeners needs NAME://host:port, not 9092");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Shift_JIS", "ISO-2022-JP", "IBM850", "windows-1250"})
  void aCommentMayBeInAnyCodePage(String encoding) throws Exception {
    String text = "# für šťastie 設定。\n ! für 設定。\nnum.partitions=3\n";

    GivenSettings given = file(text.getBytes(Charset.forName(encoding)));

    assertThat(given.values()).isEqualTo(Map.of("num.partitions", "3"));
    assertThat(given.warnings()).isEmpty();
  }

  @Test
  void whatIsNoTextOrNotThereIsRefused() throws Exception {
    Path missing = folder.resolve("missing.properties");

    assertThat(refusal("a=\0"))
        .isEqualTo("the file server.properties is not text; save it as UTF-8");
    assertThat(refusal("#".repeat(2 << 20))).contains("too long");
    assertThat(
            catchThrowableOfType(
                    StartRefused.class,
                    () ->
                        GivenSettings.merged(
                            CommandLine.parse(List.of(missing.toString())), Map.of(), CATALOGUE))
                .getMessage())
        .isEqualTo("there is no file " + missing);
    assertThat(file("# nothing").warnings())
        .singleElement()
        .asString()
        .endsWith("server.properties has no settings");
  }

  @Test
  void ofAKeyGivenTwiceTheLastCountsAndAWarningNamesIt() throws Exception {
    GivenSettings given = file("node.id=1\nnum.partitions=2\nNODE.ID=3\n");

    assertThat(given.values()).isEqualTo(Map.of("node.id", "3", "num.partitions", "2"));
    assertThat(given.warnings())
        .singleElement()
        .asString()
        .endsWith("line 3: node.id is set more than once; this value is used");
  }

  /// Barnabas 0.1 took quotes and comments for parts of a value, and each file for Latin-1.
  @ParameterizedTest
  @CsvSource({"data # main, data # main, data", "données, donnÃ©es, données"})
  void dataThatAnEarlierReleaseKeptElsewhereByTheSameSettingIsUsed(
      String written, String earlierName, String name) throws Exception {
    Path earlier = Files.createDirectories(folder.resolve(earlierName));
    Files.createFile(earlier.resolve("barnabas.identity"));
    String text = "log.dirs=" + folder + "/" + written;

    ServerSettings before = ServerSettings.checked(file(text), CATALOGUE);
    Path renamed = Files.move(earlier, folder.resolve(name));
    ServerSettings after = ServerSettings.checked(file(text), CATALOGUE);

    assertThat(before.directories()).containsExactly(earlier);
    assertThat(before.warnings())
        .singleElement()
        .asString()
        .contains("log.dirs is " + renamed + ", but its data is in " + earlier);
    assertThat(after.directories()).containsExactly(renamed);
    assertThat(after.warnings()).isEmpty();
  }

  @Test
  void anEmptyListOfFoldersIsTheDefault() throws Exception {
    assertThat(ServerSettings.checked(file("log.dirs="), CATALOGUE).directories())
        .containsExactly(Path.of("barnabas-data").toAbsolutePath());
    assertThat(ServerSettings.checked(file("log.dirs=\nlog.dir=/a"), CATALOGUE).directories())
        .containsExactly(Path.of("/a"));
  }

  @Test
  void underscoresOfVariablesBecomeDotsUnderscoresAndDashes() throws StartRefused {
    assertThat(
            environment(
                    Map.of("KAFKA_A_B", "1", "KAFKA_A__B", "2", "KAFKA_A___B", "3", "OTHER", "4"))
                .values())
        .isEqualTo(Map.of("a.b", "1", "a_b", "2", "a-b", "3"));
  }

  @Test
  void quotesOfAComposeFilesListAreNoPartOfAVariable() throws StartRefused {
    GivenSettings given =
        environment(
            Map.of(
                "KAFKA_LOG_DIRS", "\"/srv/a\"",
                "KAFKA_NUM_PARTITIONS", "'3'",
                "BARNABAS_LOG_DIRS", "/srv/b",
                "BARNABAS_OPTS", "-Xmx1g"));

    assertThat(given.values()).isEqualTo(Map.of("log.dirs", "/srv/a", "num.partitions", "3"));
    assertThat(given.warnings())
        .containsExactly(
            "BARNABAS_LOG_DIRS is not a setting; the variable for log.dirs is KAFKA_LOG_DIRS");
  }

  @Test
  void variablesThatAreNoSettingsAreLeftAlone() throws StartRefused {
    Map<String, String> noSettings = new TreeMap<>();
    for (String name :
        List.of(
            "KAFKA_HEAP_OPTS",
            "KAFKA_JMX_PORT",
            "KAFKA_JMX_PORT_5556_TCP_ADDR",
            "KAFKA_JMX_SERVICE_HOST",
            "KAFKA_PORT",
            "KAFKA_PORT_9092_TCP",
            "KAFKA_PORT_9092_TCP_ADDR",
            "KAFKA_SERVICE_HOST",
            "KAFKA_SERVICE_PORT",
            "KAFKA_SERVICE_PORT_CLIENTS")) {
      noSettings.put(name, "tcp://10.0.0.1:9092");
    }
    noSettings.put("CLUSTER_ID_OF_ANOTHER", "x");

    assertThat(environment(noSettings).values()).isEmpty();
    assertThat(environment(Map.of("KAFKA_CFG_NODE_ID", "3", "CLUSTER_ID", "x")).values())
        .isEqualTo(Map.of("node.id", "3", "cluster.id", "x"));
  }

  @Test
  void theEnvironmentGoesBeforeTheFileAndOverridesBeforeBoth() throws Exception {
    Path file = folder.resolve("server.properties");
    Files.writeString(file, "# comment\nnode.id=1\nnum.partitions = 2 \nlog.dirs=/f\n");
    CommandLine commandLine =
        CommandLine.parse(
            List.of(file.toString(), "--override", "node.id=3", "--override=a.b=c=d"));

    GivenSettings given =
        GivenSettings.merged(
            commandLine, Map.of("KAFKA_NODE_ID", "2", "KAFKA_LOG_DIRS", "/e"), CATALOGUE);

    assertThat(given.values())
        .isEqualTo(Map.of("node.id", "3", "num.partitions", "2", "log.dirs", "/e", "a.b", "c=d"));
    assertThat(given.settings().values())
        .extracting(Setting::place)
        .containsExactly("--override", "KAFKA_LOG_DIRS", "--override", file + ", line 3");
  }
}
