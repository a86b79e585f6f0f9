package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.LocalNodes;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/// Tests the behaviour that all commands share: help with examples, one line and exit code 2 for
/// wrong arguments, and promptly one line and exit code 1 without a broker.
@Tag("slow")
@Timeout(180)
class UsageTest {

  static Stream<String> commands() {
    return names(Main.commands(Terminal.standard()), "");
  }

  private static Stream<String> names(CommandLine command, String before) {
    return command.getSubcommands().entrySet().stream()
        .flatMap(
            e ->
                Stream.concat(
                    Stream.of(before + e.getKey()),
                    names(e.getValue(), before + e.getKey() + " ")));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHasHelpWithExamples(String command) {
    CommandResult ran = CommandResult.of("", (command + " --help").split(" "));

    assertThat(ran.done()).anyMatch(line -> line.startsWith("Usage: ./barnabas " + command));
    assertThat(ran.done()).contains("Examples:");
    assertThat(ran.out()).containsPattern("\n  .*\\./barnabas " + command);
    assertThat(ran.done().subList(ran.done().indexOf("Examples:") + 1, ran.done().size()))
        .as("no example is broken in two")
        .allMatch(line -> line.startsWith("  "));
    assertThat(ran.err()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void anOptionThatThereIsNotIsRefused(String command) {
    CommandResult ran = CommandResult.of("", (command + " --bogus").split(" "));

    assertThat(ran.misused()).startsWith("barnabas " + command + ": ");
    assertThat(ran.out()).isEmpty();
  }

  @Test
  void settingsAreCheckedWithoutAStart(@TempDir Path folder) {
    Path data = folder.resolve("data");

    CommandResult ran =
        CommandResult.of(
            "", "start", "--check", "--override", "log.dirs=" + data, "--override", "port=0");

    assertThat(ran.done()).isEmpty();
    assertThat(data).doesNotExist();
  }

  static Stream<String> misuses() {
    return Stream.of(
        "|a command is missing: topics, produce, consume, groups",
        "frobnicate|no command 'frobnicate'",
        "topics list --bogus|there is no option '--bogus' (see",
        "topics list flights|'flights' is one argument too many",
        "topics create t --partition 3|'--partition'; did you mean --partitions?",
        "produce t --bogus|'--bogus'",
        "topics|a command is missing: alter, create, delete, describe, list",
        "topics creat x|no command 'creat'; the commands are alter, create",
        "topics create|'TOPIC'",
        "topics create t --partitions many|'--partitions': 'many' is not an int",
        "topics create t --partitions 0|--partitions: 0 is less than 1",
        "topics create t --config retention.ms|: 'retention.ms' is not KEY=VALUE (see",
        "topics alter t|nothing to change",
        "topics alter t --partitions 0|--partitions: 0 is less than 1",
        "topics describe|'TOPIC'",
        "produce|'TOPIC'",
        "produce t --fields key,weight|'weight' is not timestamp",
        "produce t --fields key,key|key is listed twice",
        "produce t --fields key -K :|give one of them",
        "produce t -H name|'name' is not a header",
        "produce t -p -2|-2 is not a partition",
        "produce t -z zip|'zip' is not one of",
        "produce t --timestamp soon|'soon' is not a time",
        "produce t -X ack=1|no setting ack",
        "produce t -X acks=7|acks: '7' is not all, 0 or 1",
        "produce t -X acks|: 'acks' is not KEY=VALUE (see",
        "consume|'TOPIC'",
        "consume t --from soon|'soon' is not earliest",
        "consume t --count 0|0 is less than 1",
        "consume t --count some|'some' is not a long",
        "consume t --format %q|there is no %q",
        "consume t --group g -p 0|leave out -p",
        "consume t --group g --from 2h|groups reset",
        "consume t -b host:port|'host:port' has no port",
        "consume t -X fetch.min.byte=1|no setting fetch.min.byte",
        "groups describe|'GROUP'",
        "groups reset g --to-latest|--topic=TOPIC",
        "groups reset g --topic t|--to-earliest",
        "groups reset g --topic t --to-earliest --to-latest|mutually exclusive",
        "groups reset g --topic t --to-time soon|'soon' is not a time",
        "groups delete|'GROUP'",
        "groups list --state asleep|--state: 'asleep' is not one of Stable, Empty",
        "configs describe|--topic=TOPIC",
        "configs set --topic t|'KEY=VALUE'",
        "configs set --topic t retention.ms|: 'retention.ms' is not KEY=VALUE (see",
        "configs set a=b|--topic=TOPIC",
        "configs delete --topic t|'KEY'",
        "topics trim t|--to-earliest",
        "topics trim t --to-time soon|'soon' is not a time",
        "groups describe g --trend 0|--trend: give 1 to",
        "groups forget g|'--topic=TOPIC'",
        "groups evict g|--member=ID",
        "quotas set producer_byte_rate=1|give --client",
        "quotas set --client c|'QUOTA=VALUE'",
        "quotas set --client c producer_byte_rate=much|'much' is not a double",
        "quotas set --client c --default-client a=1|not both",
        "produce t --json --null x|--json can't be used with --fields");
  }

  static Stream<String> misusesOfTablesAndEvents() {
    return Stream.of(
        "produce t --key-field id|need --csv or --json",
        "produce t --csv --fields key,value --as-value|leave out --fields",
        "produce t --json --columns a,b|need --csv",
        "produce t --json --key-field id -k 1|--key, --key-field: give one of them",
        "produce t --csv --timestamp-field at --timestamp 1h|give one of them");
  }

  static Stream<String> unknownOptionsWithValues() {
    return Stream.of(
        "quotas set --client-id x|there is no option '--client-id'",
        "configs set --topc t a=b|there is no option '--topc'");
  }

  static Stream<String> misusesOfTransactions() {
    return Stream.of(
        "transactions abort|give either a transactional id",
        "transactions abort x --topic t|give either a transactional id",
        "transactions abort x --partition 1|leave out --partition",
        "transactions list --state open|'open' is not one of Ongoing",
        "consume t --isolation-level some|give read_committed",
        "produce t --transactional-id x -X acks=1|needs enable.idempotence");
  }

  static Stream<String> misusesOfSecurity() {
    return Stream.of(
        "acls add --role producer --topic t|give --user",
        "acls add --user a --topic t|give --role or --operation",
        "acls add --user a --role producer|give --topic",
        "acls add --user a --role producer --group g|does not apply to a GROUP",
        "acls add --user a --operation write --group g|has no operation WRITE",
        "acls add --user a --role owner --topic t*|--topic-prefix",
        "acls add --user a --role owner --topic t --host laptop|not an IP address",
        "acls remove --role owner|give --user, or a resource",
        "acls who --topic-prefix t|whole names",
        "users add a --iterations 1|4096 to 16384",
        "topics list -X sasl.password=x|others can see arguments",
        "secure client Barnabas-Node|could act as a node",
        "secure client ../ca|is not a valid name");
  }

  static Stream<String> misusesOfSchemas() {
    return Stream.of(
        "schemas show|give either SUBJECT [VERSION] or --id",
        "schemas show s v2|'v2' is not a version",
        "schemas show --id x|neither an id nor a GUID",
        "schemas diff s 1 2 --file f.avsc|give one of them",
        "schemas check s|'FILE'",
        "schemas compatibility --set sideways|'sideways' is not one of BACKWARD",
        "schemas mode --reset|--reset needs a subject",
        "schemas list --schema-registry ftp://host|has the form http://HOST:PORT",
        "schemas import backup --source-config f|needs a URL",
        "produce t --value-schema f.avsc --value-schema-id 1|give one of them",
        "produce t --value-message M|a schema is missing",
        "produce t --key-subject s|a key schema needs keys",
        "consume t --decode --no-decode|give one of them");
  }

  @ParameterizedTest
  @MethodSource({
    "misuses",
    "misusesOfTablesAndEvents",
    "misusesOfTransactions",
    "unknownOptionsWithValues",
    "misusesOfSchemas",
    "misusesOfSecurity"
  })
  void wrongArgumentsAreNamedInOneLine(String misuse) {
    int bar = misuse.indexOf('|');
    List<String> args =
        Stream.of(misuse.substring(0, bar).split(" ")).filter(s -> !s.isEmpty()).toList();

    CommandResult ran = CommandResult.of("", args.toArray(String[]::new));

    assertThat(ran.misused()).contains(misuse.substring(bar + 1));
  }

  static Stream<String> needBroker() {
    return Stream.of(
        "topics list",
        "topics create t",
        "topics describe t",
        "topics alter t --partitions 3",
        "topics delete t",
        "produce t",
        "consume t",
        "consume t --follow --group g",
        "groups list",
        "groups describe g",
        "groups reset g --topic t --to-latest",
        "groups delete g",
        "configs describe --topic t",
        "configs set --topic t retention.ms=1",
        "configs delete --topic t retention.ms",
        "topics trim t --to-latest",
        "groups forget g --topic t",
        "groups evict g --all",
        "topics producers t",
        "cluster quorum",
        "cluster upgrade group.version 1",
        "quotas describe",
        "quotas set --client c producer_byte_rate=1",
        "quotas delete --client c producer_byte_rate",
        "cluster describe",
        "cluster apis",
        "cluster features",
        "cluster disks");
  }

  @ParameterizedTest
  @MethodSource("needBroker")
  void withoutABrokerThatIsSaidSoon(String command, @TempDir Path folder) throws IOException {
    int port = LocalNodes.freePort();
    var args =
        Stream.concat(
                Stream.of(
                    (command + " -X default.api.timeout.ms=200 -b 127.0.0.1:" + port).split(" ")),
                Stream.of(endlessTimeouts(folder)))
            .toArray(String[]::new);

    // On a busy machine, the timeout may come before the refusal.
    CommandResult ran =
        CommandResult.repeatedUntil(
            each -> each.err().contains("connection refused"),
            () -> CommandResult.of("a line\n", args));

    assertThat(ran.refused())
        .contains("no broker answers at 127.0.0.1:" + port + " (connection refused)")
        .contains("./barnabas start", "keeps its port closed until it has its quorum");
  }

  @Test
  void aHostThatListensAndSaysNothingIsGivenUp(@TempDir Path folder) throws IOException {
    try (var mute = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + mute.getLocalPort();

      CommandResult ran =
          CommandResult.of("", "topics", "list", "-b", address, endlessTimeouts(folder));

      assertThat(ran.refused()).contains("no broker answers at " + address, "check the port");
    }
  }

  @Test
  void anUnknownHostIsNamed() {
    CommandResult ran =
        CommandResult.of(
            "", "topics", "list", "-X", "default.api.timeout.ms=200", "-b", "nohost.invalid:1");

    assertThat(ran.refused()).contains("unknown host nohost.invalid");
  }

  /// An option with which a command that waits for the client's usual timeouts outlasts its test.
  private static String endlessTimeouts(Path folder) throws IOException {
    return "--command-config="
        + Files.writeString(
            folder.resolve("client.properties"),
            "default.api.timeout.ms=3600000\nrequest.timeout.ms=3600000\n");
  }
}
