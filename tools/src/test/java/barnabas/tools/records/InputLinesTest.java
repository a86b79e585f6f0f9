package barnabas.tools.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.EncodingOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Input as people and their programs save it.
class InputLinesTest {

  private static final String TABLE =
      "2001-01-10T18:20:00Z\tSFO\tZürich\n2001-01-10T18:21:00Z\tLAX\tNULL\n";
  private static final String JSON =
      "{\"timestamp\":979150800000,\"key\":\"SFO\",\"value\":\"Zürich\"}\n"
          + "{\"timestamp\":979150860000,\"key\":\"LAX\",\"value\":null}\n";
  private static final ProducerRecord USUAL = ProducerRecord.of("t", null, null);
  private static final LineReader FIELDS = LineFormat.of("timestamp,key,value", "\\t", "NULL");
  private static final LineReader PLAIN = LineFormat.of("value", "\\t", null);

  /// The same text in forms that editors, spreadsheets and shells give it.
  private static List<byte[]> saved(String text) {
    String windows = text.replace("\n", "\r\n");
    return List.of(
        utf8(text),
        utf8(windows),
        utf8(text.replaceFirst("\n", "\r\n")),
        utf8(text.stripTrailing()),
        utf8("\ufeff" + windows),
        utf8(text + "\n  \n\n"),
        utf8("\n" + text),
        ("\ufeff" + windows).getBytes(StandardCharsets.UTF_16LE),
        ("\ufeff" + windows).getBytes(StandardCharsets.UTF_16BE),
        ("\ufeff" + text).getBytes(Charset.forName("UTF-32LE")));
  }

  static List<byte[]> tables() {
    var forms = new ArrayList<>(saved(TABLE));
    forms.add(utf8("Timestamp\tKey\tValue\n" + TABLE + "\t\t\n"));
    forms.add(utf8(TABLE.replace("T", " ").replace("Z\t", "\t")));
    forms.add(utf8(TABLE.replace("T18", "T19").replace("Z\t", "+0100\t")));
    forms.add(
        utf8(TABLE.replaceAll("2001\\S*20:00Z", "979150800").replaceAll("2001\\S*", "979150860")));
    return forms;
  }

  static List<byte[]> objects() {
    var forms = new ArrayList<>(saved(JSON));
    forms.add(utf8(JSON.replace("{", "{\n  ").replace(",", ",\n  ").replace("}", "\n}")));
    forms.add(JSON.getBytes(StandardCharsets.UTF_16LE));
    forms.add(utf8(JSON.replace('\n', '\r')));
    forms.add(utf8("[" + JSON.strip().replace('\n', ',') + "]"));
    forms.add(utf8("[\r\n " + JSON.strip().replace("\n", "\r\n,") + "\r\n]\r\n[]"));
    forms.add(utf8(JSON.replace("key", "Key").replace("value", "VALUE")));
    forms.add(utf8(JSON.replaceAll(":(\\d+)000,", ":$1,")));
    forms.add(utf8(JSON.replaceAll(":(\\d+),", ":\"$1\",\"partition\":null,\"headers\":null,")));
    return forms;
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aTableHoldsTheSameRecordsHoweverItWasSaved(byte[] input) {
    assertThat(records(FIELDS, input)).isEqualTo(expected());
  }

  @ParameterizedTest
  @MethodSource("objects")
  void jsonHoldsTheSameRecordsHoweverItWasSaved(byte[] input) {
    assertThat(records(jsonRecords(), input)).isEqualTo(expected());
  }

  private static List<ProducerRecord> expected() {
    return List.of(
        new ProducerRecord(
            "t", -1, 979150800000L, Utf8.bytes("SFO"), Utf8.bytes("Zürich"), List.of()),
        new ProducerRecord("t", -1, 979150860000L, Utf8.bytes("LAX"), null, List.of()));
  }

  @Test
  void plainLinesAreTheirBytesAndEmptyOnesAreRecords() {
    byte[] input = {(byte) 0xe9, ' ', '\r', '\n', '\n', 0, '\r', '\n', '\t', '\r', ' '};

    assertThat(records(PLAIN, input))
        .extracting(record -> text(record))
        .containsExactly("\u00e9 ", "", "\0\r", "\t\r ");
  }

  @Test
  void textThatSeemsToBeSomethingElseIsToldOf() {
    var latin = new byte[] {'a', '\n', 'Z', (byte) 0xfc, '\n'};
    var binary = new byte[] {'a', '\n', 1, (byte) 0xfc, '\n'};

    InputLines text = lines(latin);
    InputLines bytes = lines(binary);
    InputLines old = lines(utf8("a\rb\r"));
    text.next(PLAIN, USUAL);
    bytes.next(PLAIN, USUAL);
    old.next(PLAIN, USUAL);

    assertThat(text.warning()).startsWith("line 2 is not in UTF-8");
    assertThat(bytes.warning()).isNull();
    assertThat(old.warning()).contains("carriage returns and no newline");
  }

  @Test
  void aTimeOfATopicsRecordIsCopiedAsItIs() {
    byte[] copied = utf8("{\"offset\":0,\"timestamp\":1000000000,\"value\":\"\"}\n");

    assertThat(records(jsonRecords(), copied))
        .extracting(ProducerRecord::timestampMs)
        .containsExactly(1_000_000_000L);
  }

  @Test
  void whatStandsBeforeALineThatIsNoneIsGivenOutFirst() {
    InputLines lines = lines(utf8(TABLE + "soon\tSFO\tlate\n"));

    List<ProducerRecord> before = lines.next(FIELDS, USUAL);

    assertThat(before).isEqualTo(expected());
    assertThatThrownBy(() -> lines.next(FIELDS, USUAL))
        .isInstanceOf(ToolFailure.class)
        .hasMessageStartingWith("line 3: 'soon' is not a time");
  }

  @Test
  void whatStandsBeforeAFailureOfTheInputIsGivenOutFirst() {
    var broken =
        new InputStream() {
          private final InputStream text = new ByteArrayInputStream(utf8("one\ntwo\n"));

          @Override
          public int read() throws IOException {
            int next = text.read();
            if (next < 0) {
              throw new IOException("the disk is gone");
            }
            return next;
          }
        };
    InputLines lines = InputLines.of(terminal(broken), null, false, 100);

    assertThat(lines.next(PLAIN, USUAL)).hasSize(2);
    assertThatThrownBy(() -> lines.next(PLAIN, USUAL))
        .hasMessage("the input can't be read after line 2: the disk is gone");
  }

  static List<List<String>> causes() {
    return List.of(
        List.of(
            "a,b,c",
            "has too few fields: found 1, but --fields names 3, separated by \"\\t\" (--separator ','"
                + " gives more)"),
        List.of("01/02/2001\tb\tc", "which number is the month?"),
        List.of("\"2001-01-10\"\t\"b\"\t\"c\"", "in quotes, which --csv removes"),
        List.of("2001-02-30\tb\tc", "'2001-02-30' is not a time"),
        List.of("2001-01-10\ta\tb\r2001-01-11\ta\tb\r", "as old Macs write them"),
        List.of("x".repeat(101), "is longer than 100 bytes"));
  }

  static List<List<String>> sheetCauses() {
    return List.of(
        List.of("\"a\"b,c", "field 1 has text after its closing quote"),
        List.of("\"a,c", "a quoted field does not end"),
        List.of("value,key", "names the fields in another order"),
        List.of("a,b,c", "has 3 fields, but --fields names only 2"));
  }

  @Test
  void aSpreadsheetsOwnFormsAreUnderstoodOrNamed() {
    LineReader sheet = sheet("timestamp,key,value");

    assertThat(records(sheet, utf8("sep=,\nTimestamp ,key, VALUE\n2001-01-10,a,b\n"))).hasSize(1);
    assertThatThrownBy(() -> records(sheet, utf8("sep=;\n2001-01-10;a;b\n")))
        .hasMessage("line 1: declares a different separator: give --separator ';'");
    assertThatThrownBy(() -> records(sheet, utf8("2001-01-10;a;b\n")))
        .hasMessageContaining("(--separator ';' gives more)");
    assertThatThrownBy(() -> records(sheet, utf8("value,key,timestamp\n")))
        .hasMessage("line 1: names the fields in another order than --fields does");
    assertThatThrownBy(() -> records(sheet, utf8("timestamp,value,key\n")))
        .hasMessageContaining("in another order");
    assertThatThrownBy(() -> records(sheet, utf8("36901.7638888889,a,b\n")))
        .hasMessageContaining("a spreadsheet's date serial number");
  }

  @ParameterizedTest
  @MethodSource("sheetCauses")
  void aRowThatIsNoneSaysWhy(List<String> rowAndCause) {
    assertThatThrownBy(() -> records(sheet("key,value"), utf8(rowAndCause.getFirst())))
        .hasMessageStartingWith("line 1: " + rowAndCause.getLast());
  }

  @ParameterizedTest
  @MethodSource("causes")
  void aLineThatIsNoneSaysWhy(List<String> lineAndCause) {
    assertThatThrownBy(() -> records(FIELDS, utf8(lineAndCause.getFirst())))
        .isInstanceOf(ToolFailure.class)
        .hasMessageStartingWith("line 1: ")
        .hasMessageContaining(lineAndCause.getLast());
  }

  @Test
  void textThatIsNotWhatItsMarkSaysIsRefused() {
    byte[] lone = {(byte) 0xff, (byte) 0xfe, 'a', 0, '\n', 0, 0, (byte) 0xdc, 'b', 0};

    assertThatThrownBy(() -> records(PLAIN, lone))
        .hasMessageContaining("begins as UTF-16, but continues in another encoding");
  }

  @Test
  void anArrayMayBeLongerThanARecord() {
    String object = "{\"a\":[\"]}\\\\\",{\"b\":\"\\\"}\"}]}";
    byte[] input = utf8("[" + (object + ",").repeat(9_999) + object + "]");

    assertThat(records(new JsonLines(new EventOptions(), new EncodingOptions()), input))
        .hasSize(10_000)
        .allMatch(record -> text(record).equals(object));
  }

  static List<List<String>> jsonCauses() {
    return List.of(
        List.of("[\r{\"value\":1},\r\n2]", "line 3: an element of the JSON array is not"),
        List.of("[{\"value\":1}\n{\"value\":1}]", "line 2: the JSON array lacks a comma"),
        List.of("[{\"value\":1}", "line 1: the input ends before its JSON array"),
        List.of("{\"value\":1}\r\r{\"value\":", "line 3: is not valid JSON"),
        List.of("{\"value\":1,\"Value\":2}", "line 1: has the field value twice"));
  }

  @ParameterizedTest
  @MethodSource("jsonCauses")
  void brokenJsonIsRefusedWithItsLine(List<String> inputAndCause) {
    assertThatThrownBy(() -> records(jsonRecords(), utf8(inputAndCause.getFirst())))
        .hasMessageStartingWith(inputAndCause.getLast());
  }

  private static LineReader jsonRecords() {
    var options = new EventOptions();
    options.asRecord = true;
    return new JsonLines(options, new EncodingOptions());
  }

  static List<String> sheets() {
    return List.of(
        """
        timestamp,key,value
        2001-01-10 18:20,SFO,Zürich
        2001-01-10 18:21,LAX,NULL
        """,
        """
        "2001-01-10 18:20","SFO","Zürich"
        "2001-01-10 18:21","LAX","NULL"
        """,
        """
        2001-01-10 18:20,SFO,Zürich,,
        ,,,,
        2001-01-10 18:21,LAX,NULL,,
        ,,,,
        """);
  }

  @ParameterizedTest
  @MethodSource("sheets")
  void aSpreadsheetsFileHoldsTheSameRecords(String csv) {
    assertThat(records(sheet("timestamp,key,value"), utf8(csv.replace("\n", "\r\n"))))
        .isEqualTo(expected());
  }

  @Test
  void quotedFieldsHoldSeparatorsQuotesAndLineEnds() {
    List<ProducerRecord> found =
        records(sheet("key,value"), utf8("Key,Value\n\"a,b\",\"say \"\"hi\"\"\r\nthere\"\nc,\n"));

    assertThat(found)
        .extracting(ProducerRecord::key)
        .containsExactly(Utf8.bytes("a,b"), Utf8.bytes("c"));
    assertThat(found)
        .extracting(ProducerRecord::value)
        .containsExactly(Utf8.bytes("say \"hi\"\nthere"), Utf8.bytes(""));
  }

  @Test
  void aQuoteWithinAFieldWithoutQuotesJoinsNoRows() {
    byte[] input = utf8("a,5\" disk\nb\",\"one\"\"\n\"\"two\"\nc,3\" disk\n");

    assertThat(records(sheet("key,value"), input))
        .extracting(record -> text(record))
        .containsExactly("5\" disk", "one\"\n\"two", "3\" disk");
  }

  @Test
  void aFileMayBeAPipe(@TempDir Path folder) throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    try (var writer = new RandomAccessFile(pipe.toFile(), "rw");
        var lines = InputLines.of(Terminal.standard(), pipe, false, 100)) {
      writer.write(utf8("one\ntwo\n"));

      assertThat(lines.next(PLAIN, USUAL)).hasSize(2);
      assertThat(lines.fractionRead()).isNegative();
      writer.write(utf8("three\n"));
      assertThat(lines.next(PLAIN, USUAL)).hasSize(1);
    }
  }

  private static LineReader sheet(String fields) {
    return LineFormat.of(fields, ",", "NULL").asQuoted();
  }

  private static List<ProducerRecord> records(LineReader reader, byte[] input) {
    InputLines lines =
        InputLines.of(
            terminal(new ByteArrayInputStream(input)), null, reader instanceof JsonLines, 100);
    var all = new ArrayList<ProducerRecord>();
    for (var next = lines.next(reader, USUAL); !next.isEmpty(); next = lines.next(reader, USUAL)) {
      all.addAll(next);
    }
    return all;
  }

  private static InputLines lines(byte[] input) {
    return InputLines.of(terminal(new ByteArrayInputStream(input)), null, false, 100);
  }

  private static Terminal terminal(InputStream in) {
    return new Terminal(in, new ByteArrayOutputStream(), System.err);
  }

  private static String text(ProducerRecord record) {
    return record.value() == null
        ? "null"
        : StandardCharsets.ISO_8859_1.decode(record.value().duplicate()).toString();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
