package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.output.Terminal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Tests command lines in the style of Kafka's scripts, kcat and rpk.
class CompatibleSyntaxTest {
  private static final CommandLine COMMANDS = Main.commands(Terminal.standard());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          consume --topic t --from-beginning --max-messages 5 | consume t --count=5
          consume --topic=t --offset=7 --partition 1          | consume t --from=7 --partition 1
          -b a:1 --json topics list | topics list -b a:1 --json
          --dry-run import finish | import finish --dry-run
          --profile=p cluster | cluster status --profile=p
          txn describe --transactional-id x                   | transactions describe x
          consume -t t -o beginning -e -c 3 -J                | consume t --from=beginning --count=3 --json
          consume t -f %k:%s                                  | consume t --format=%k:%s
          topic consume t --num 3                             | consume t --count=3
          produce --topic t --compression-codec lz4           | produce t --compression=lz4
          produce --broker-list a:1 --topic t                 | produce --bootstrap-server=a:1 t
          topics --bootstrap-server a:1 --list                | topics list --bootstrap-server a:1
          topics --create --topic t --partitions 3            | topics create t --partitions 3
          consume t --consumer.config f                       | consume t --command-config=f
          consume t -F f                                      | consume t --command-config=f
          acls --add --allow-principal User:a --producer      | acls add --user=User:a --role=producer
          topic create t -p 3 -r 1 -c a=b                     | topics create t --partitions=3 --replication-factor=1 --config=a=b
          groups --describe --group g --members --verbose     | groups describe g
          groups --dry-run --reset-offsets --group g          | groups reset --dry-run g
          groups --describe --group g                         | groups describe g
          groups --group g --reset-offsets --topic t --to-datetime 2001-01-10 | groups reset g --topic t --to-time=2001-01-10
          """)
  void whatMeansTheSameWorks(String theirs, String ours) {
    assertThat(inOurWords(theirs)).isEqualTo(ours);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          consume t -k --topic -n 3 -f
          produce t -k -t -p 0
          groups reset g --topic t --to-offset 3
          configs describe --topic t --key a
          topics delete consume
          groups delete g --offsets --members
          produce t -- --topic
          groups describe g --delete
          topics create t --partitions 1 --list
          frobnicate --topic t
          """)
  void ourOwnWordsAndUsersTextStay(String line) {
    assertThat(inOurWords(line)).isEqualTo(line);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -C -t t                               | './barnabas consume TOPIC'
          consume t --timeout-ms 5              | stops at the end of the topic by itself
          consume t --max-messages              | a value is missing
          users add a --password b              | --password-file FILE
          consume t --property print.key=true   | --format
          produce t --property parse.key=true   | -K SEPARATOR
          configs --describe --entity-type topics --entity-name t | --topic TOPIC
          """)
  void forWhatIsDoneAnotherWayThereIsAHint(String line, String hint) {
    assertThat(CommandResult.of("", line.split(" ")).misused()).contains(hint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup --full --dry-run prune f --keep 1 --execute | after the subcommand
          --dry-run backup prune f --keep 1 --execute | give one of them
          groups reset g --all-topics --to-latest --dry-run --execute | give one of them
          groups reset g --all-topics --to-latest --execute --dry-run | give one of them
          """)
  void aDryRunNeverBecomesARealOne(String line, String hint) {
    assertThat(CommandResult.of("", line.split(" ")).misused()).contains(hint);
  }

  private static String inOurWords(String line) {
    return String.join(" ", CompatibleSyntax.translate(COMMANDS, line.split(" ")));
  }
}
