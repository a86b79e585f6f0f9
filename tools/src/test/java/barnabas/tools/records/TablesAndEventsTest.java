package barnabas.tools.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ProducerRecord;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.output.Json;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// `produce --csv` and `--json` with files that were not made for Kafka.
class TablesAndEventsTest {
  private static final String TABLE =
      """
      order_id,customer,amount,placed
      1,Anna Smith,10.50,2026-12-20
      2,Jürgen,7,2026-12-21
      """;
  private static final List<String> ORDERS =
      List.of(
          "{\"order_id\":1,\"customer\":\"Anna Smith\",\"amount\":10.50,\"placed\":\"2026-12-20\"}",
          "{\"order_id\":2,\"customer\":\"Jürgen\",\"amount\":7,\"placed\":\"2026-12-21\"}");
  private static final String EVENTS = String.join("\n", ORDERS) + "\n";
  private static final AtomicInteger TOPICS = new AtomicInteger();

  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  private final String topic = "t" + TOPICS.incrementAndGet();

  @BeforeAll
  static void start() throws Exception {
    broker =
        new Broker(folder.resolve("data"), Map.of("num.partitions", "1", "log.retention.ms", "-1"));
  }

  static List<String> savedTables() {
    return List.of(
        TABLE,
        "\ufeff\r\n" + TABLE.replace("\n", ",,\r\n") + ",,,,,\r\n",
        TABLE.replaceAll("[^,\n]+", "\"$0\"").replace(',', ';'),
        "sep=\t\n" + TABLE.replace(',', '\t'),
        TABLE.replace(",", ", "),
        TABLE.replaceAll("[^,\n]+", "\"$0\""),
        TABLE.replace("\n2,", "\n\ufefforder_id,customer,amount,placed\n2,"));
  }

  @ParameterizedTest
  @MethodSource("savedTables")
  void eachRowOfATableBecomesAJsonObject(String table) {
    CommandResult ran = produce(table, "--csv");

    assertThat(ran.err()).contains("columns order_id, customer, amount, placed");
    assertThat(records("%s")).isEqualTo(ORDERS);
  }

  @ParameterizedTest
  @CsvSource({"SELECT 1;, SELECT 2;", "1|x, 2|y"})
  void linesWithAnotherSeparatorAndNoHeaderStayPlainValues(String first, String second) {
    produce(first + "\n" + second + "\n", "--csv").done();

    assertThat(records("%s")).containsExactly(first, second);
  }

  @ParameterizedTest
  @CsvSource({"';', ';'", "'|', '|'", "'\t', \\t"})
  void oneColumnWithAnotherSeparatorIsATableOnlyOnRequest(String separator, String typed) {
    String list = "Smith; John\nDoe; Jane\n".replace(";", separator);

    CommandResult plain = produce(list, "--csv");
    produce(list, "--csv --separator " + typed).done();
    produce(list, "--csv --as-value").done();

    assertThat(plain.err()).contains("plain value", "--separator '" + typed + "'");
    String row = "{\"Smith\":\"Doe\",\"John\":\"Jane\"}";
    assertThat(records("%s"))
        .containsExactly("Smith" + separator + " John", "Doe" + separator + " Jane", row, row);
  }

  /// Release 0.2 reads `--csv` as `--csv --fields value`.
  @Test
  void everyInputWithOneColumnGivesTheRecordsOfRelease02() throws IOException {
    String[] pieces = {"a", "1", " ", ";", "|", "\t", ",", "\"", "\n", "\n", "\r", "key", "value"};
    var random = new Random(7);
    int accepted = 0;
    for (int i = 0; i < 3_000; i++) {
      String input =
          random
              .ints(random.nextInt(9), 0, pieces.length)
              .mapToObj(n -> pieces[n])
              .collect(joining());
      List<ProducerRecord> expected;
      try {
        expected = read(input, LineFormat.of("value", ",", null).asQuoted());
      } catch (ToolFailure severalColumns) {
        continue;
      }
      accepted++;

      assertThat(read(input, new CsvInput(null, null, new EventOptions())))
          .as(Json.of(input))
          .isEqualTo(expected);
    }
    assertThat(accepted).isGreaterThan(1_500);
  }

  @Test
  void aPointThatMayGroupThousandsIsRefusedAmongDecimalCommas() {
    CommandResult local =
        produce("id;amount;rate\n1;1.200;0.125\n2;10,5;1\n", "--csv --separator ;");
    CommandResult english = produce("id;amount\n1;1.200\n2;1,200.25\n", "--csv --separator ;");

    assertThat(local.refused())
        .contains("'1.200' in the column amount", "'10,5'")
        .doesNotContain("0.125");
    english.done();
  }

  @Test
  void aDecimalCommaHidesNoOtherNote() {
    CommandResult ran = produce("a;b;c\n10,5;n/a;1\n-;7;2,5\n3;8;4\n", "--csv --separator ;");

    assertThat(ran.err())
        .contains("'10,5' in the column a", "'2,5' in the column c")
        .contains("the column a has numbers and strings, such as '-'")
        .contains("the column b has numbers and strings, such as 'n/a'");
  }

  @ParameterizedTest
  @CsvSource({"'1.200,25'", "1.200", "1.5"})
  void aDeclaredDecimalCommaIsNotAskedForAgain(String cell) {
    CommandResult ran = produce("id;amount\n1;" + cell + "\n", "--csv --decimal-comma");

    assertThat(ran.err())
        .contains("'" + cell + "' in the column amount was written as a string")
        .doesNotContain("needs --decimal-comma");
  }

  @Test
  void cellsKeepEveryDigitAndCharacter() {
    produce(
            ",zip,id,paid,note,code,empty,none\n"
                + "1.5E-7,01234,12345678901234567890,TRUE,\"a,\"\"b\"\"\nc\",12E3,,NULL\n",
            "--csv --null NULL")
        .done();

    assertThat(records("%s"))
        .containsExactly(
            "{\"column_1\":1.5E-7,\"zip\":\"01234\",\"id\":12345678901234567890,\"paid\":true,"
                + "\"note\":\"a,\\\"b\\\"\\nc\",\"code\":\"12E3\",\"empty\":null,\"none\":null}");
  }

  @Test
  void aDecimalCommaIsReportedUnlessItIsDeclared() {
    CommandResult guessed = produce("zip;amount\n8001;10,5\n", "--csv --separator ;");
    produce("8001;-10,5\n", "--csv --decimal-comma --columns zip,amount --text-columns zip").done();

    assertThat(guessed.err()).contains("'10,5' in the column amount", "--decimal-comma");
    assertThat(records("%s"))
        .containsExactly(
            "{\"zip\":8001,\"amount\":\"10,5\"}", "{\"zip\":\"8001\",\"amount\":-10.5}");
  }

  @Test
  void aColumnWithNumbersAndStringsIsReported() {
    String table = "id,amount\n1,n/a\n2,10\n";

    assertThat(produce(table, "--csv").err())
        .contains("the column amount has numbers and strings, such as 'n/a'");
    assertThat(produce(table, "--csv --null n/a").err()).doesNotContain("numbers and strings");
  }

  @ParameterizedTest
  @CsvSource({"--csv", "--json"})
  void aColumnOrFieldCanBeTheKeyAndTheTime(String format) {
    String input = format.equals("--csv") ? TABLE : EVENTS;

    produce(input, format + " --key-field order_id --timestamp-field placed").done();

    assertThat(records("%k|%d|%s"))
        .containsExactly(
            "1|2026-12-20T00:00:00Z|" + ORDERS.get(0), "2|2026-12-21T00:00:00Z|" + ORDERS.get(1));
  }

  @Test
  void eventsAreValuesAlsoIfALaterOneLooksLikeARecord() {
    CommandResult ran = produce(EVENTS + "{\n  \"value\": \"a  b\"\n}\n", "--json");

    assertThat(ran.err()).contains("has the field order_id");
    assertThat(records("%s"))
        .containsExactly(ORDERS.get(0), ORDERS.get(1), "{\"value\": \"a  b\"}");
  }

  @Test
  void aNestedFieldCanBeTheKey() {
    produce("{\"user\":{\"id\":\"anna\"}}\n", "--json --key-field user.id").done();

    assertThat(records("%k")).containsExactly("anna");
  }

  @Test
  void namesOfARecordsPartsKeepTheirMeaningUnlessTheRowIsTheValue() {
    produce("value,Key\n\"a, b\",anna\n", "--csv").done();
    produce("one\ntwo\n", "--csv").done();
    produce("key,value\nbob,3\n", "--csv --as-value").done();
    produce("{\"value\":3}\n", "--json --as-value").done();

    assertThat(records("%k|%s"))
        .containsExactly(
            "anna|a, b",
            "null|one",
            "null|two",
            "null|{\"key\":\"bob\",\"value\":3}",
            "null|{\"value\":3}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1,Anna/2,Bob        | --csv                      | line 1: is not a header, since '1' is a number; name the columns with --columns
          id;amount/1;10,5    | --csv                      | to read a table, give --separator ';'
          id;name/"1";"a"     | --csv                      | to read a table, give --separator ';'
          id,id/1,2           | --csv                      | line 1: names the column id twice
          id,name/1,a,b       | --csv                      | line 2: has 3 fields, but there are 2 columns
          id,name/1           | --csv                      | line 2: has 1 field, but there are 2 columns
          Orders/id,name/1,a  | --csv                      | line 2: has 2 fields, but the first line has one
          id,name/1,a         | --csv --key-field nme      | line 1: --key-field: there is no field nme; the fields are id, name
          id,name/1,a         | --csv --text-columns zip   | line 1: --text-columns: there is no field zip
          id,at/1,01.02.2026  | --csv --timestamp-field at | line 2: at: '01.02.2026' is not a time: which number is the month?
          id,at/1,            | --csv --timestamp-field at | line 2: at is empty
          id,name/1,a         | --csv --fields value       | leave out --fields
          {"id":1}            | --json --key-field user    | line 1: --key-field: there is no field user; the fields are id
          """)
  void aRefusalNamesTheLineAndTheRemedy(String lines, String options, String refusal) {
    CommandResult ran = produce(lines.replace('/', '\n') + "\n", options);

    assertThat(ran.refused()).contains(refusal).endsWith("(0 records acknowledged)");
  }

  @Test
  void anEventBehindRecordsIsRefusedWithTheRemedy() {
    broker.run("topics", "create", topic).done();

    assertThat(
            produce("{\"key\":1,\"value\":1}\n{\"value\":2,\"unit\":\"m\"}\n", "--json").refused())
        .contains("line 2: 'unit' is not one of partition, timestamp", "--as-value");
  }

  @Test
  void recordsThatRetentionWillDeleteAreRefused() {
    assertThat(produceOld("retention.ms=604800000"))
        .contains("retention would delete", "(0 records");
    assertThat(produceOld("retention.ms=2592000000")).doesNotContain("retention");
    assertThat(produceOld("retention.ms=-1")).doesNotContain("retention");
    assertThat(produceOld("cleanup.policy=compact")).doesNotContain("retention");
    assertThat(produceOld("message.timestamp.type=LogAppendTime")).doesNotContain("retention");
  }

  private static String produceOld(String config) {
    String topic = "old" + config.substring(config.indexOf('=') + 1);
    broker.run("topics", "create", topic, "--config", config).done();
    var result =
        broker.input(
            "id,at\n1,1m\n2,10d\n",
            "produce",
            topic,
            "--csv",
            "--key-field=id",
            "--timestamp-field=at");
    return result.code() == 0 ? result.err() : result.refused();
  }

  @Test
  void aTableThatIsNotUtf8IsRefused() throws IOException {
    Path file = Files.writeString(folder.resolve("latin.csv"), "id,name\n1,Jürgen\n", ISO_8859_1);

    assertThat(broker.run("produce", topic, "--csv", "--file", file.toString()).refused())
        .contains("line 2: is not UTF-8", "iconv");
  }

  private static List<ProducerRecord> read(String input, LineReader reader) throws IOException {
    var terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(ISO_8859_1)),
            OutputStream.nullOutputStream(),
            System.err);
    var usual = new ProducerRecord("t", 0, 0, null, null, List.of());
    var records = new ArrayList<ProducerRecord>();
    try (InputLines lines = InputLines.of(terminal, null, true, 1_000)) {
      for (var next = lines.next(reader, usual);
          !next.isEmpty();
          next = lines.next(reader, usual)) {
        records.addAll(next);
      }
    }
    return records;
  }

  private CommandResult produce(String input, String options) {
    return broker.input(input, ("produce " + topic + " " + options).split(" "));
  }

  private List<String> records(String format) {
    return broker.run("consume", topic, "--format", format + "\\n").done();
  }
}
