package barnabas.bench;

import barnabas.bench.output.ResultsFile;
import barnabas.bench.output.ResultsFile.Sample;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the measurements and prints them as Markdown tables: median, range, and the ratio to
/// Apache Kafka or, without it, to the previous build. With a [ResultsFile], it begins with the
/// stored rows and stores each row that is finished.
final class Results {
  private static final String MACHINE = "the machine itself";

  private final long beganNanos = System.nanoTime();
  private final List<Sample> machine = new ArrayList<>();
  private final List<Sample> samples = new ArrayList<>();
  private final Set<String> failedRows = new HashSet<>();
  private final boolean paired;
  private final @Nullable ResultsFile file;

  /// @param paired whether the contenders of a round meet the same machine, so that a ratio is the
  ///   median of the rounds' ratios
  Results(boolean paired, @Nullable ResultsFile file) throws IOException {
    this.paired = paired;
    this.file = file;
    if (file != null) {
      samples.addAll(file.read());
    }
  }

  /// Decides whether a row must be measured. If a contender is missing, all are measured again,
  /// because a ratio must come from one run.
  ///
  /// @param contenders their names on the command line
  /// @return false if the row is stored
  boolean begin(String row, List<String> contenders) {
    List<String> stored =
        samples.stream().filter(each -> each.row().equals(row)).map(Sample::contender).toList();
    if (contenders.stream().map(Contender.NAMES::get).allMatch(stored::contains)) {
      say(row + ": stored");
      return false;
    }
    samples.removeIf(each -> each.row().equals(row));
    return true;
  }

  /// Stores a row, unless one of its measurements has failed.
  void finish(String row) throws IOException {
    if (file != null && !failedRows.contains(row)) {
      file.write(samples.stream().filter(each -> !failedRows.contains(each.row())).toList());
    }
  }

  void machine(Map<String, Double> figures) {
    figures.forEach((unit, value) -> machine.add(new Sample("", MACHINE, unit, value)));
  }

  void row(String row, String contender, Map<String, Double> figures) {
    say(contender + ", " + row + ": " + format(figures));
    figures.forEach((unit, value) -> samples.add(new Sample(row, contender, unit, value)));
  }

  void failure(String row, String contender, Exception cause) {
    say(contender + ", " + row + ": " + cause);
    failedRows.add(row);
  }

  /// Whether every row could be measured.
  boolean isComplete() {
    return failedRows.isEmpty();
  }

  /// Prints progress for the user.
  void say(String line) {
    System.err.printf("%5d s: %s%n", (System.nanoTime() - beganNanos) / 1_000_000_000, line);
  }

  static String format(Map<String, Double> figures) {
    var parts = new ArrayList<String>();
    figures.forEach((unit, value) -> parts.add(number(value) + " " + unit));
    return String.join(", ", parts);
  }

  private static Map<Line, Map<String, List<Double>>> lines(List<Sample> samples) {
    var lines = new LinkedHashMap<Line, Map<String, List<Double>>>();
    for (Sample sample : samples) {
      lines
          .computeIfAbsent(new Line(sample.row(), sample.unit()), _ -> new TreeMap<>())
          .computeIfAbsent(sample.contender(), _ -> new ArrayList<>())
          .add(sample.value());
    }
    return lines;
  }

  void print(PrintStream out) {
    if (!machine.isEmpty()) {
      print(out, machineTable());
      out.println();
    }
    print(out, table());
  }

  private static void print(PrintStream out, List<List<String>> table) {
    out.println("|" + String.join(" | ", table.getFirst()) + " |");
    out.println("|" + "---|".repeat(table.getFirst().size()));
    table.stream().skip(1).forEach(cells -> out.println("| " + String.join(" | ", cells) + " |"));
  }

  /// The cells of the brokers' table, with the heading first. `**` encloses bold text.
  List<List<String>> table() {
    return table(contenders(), lines(samples));
  }

  /// The same for the machine without a broker.
  List<List<String>> machineTable() {
    return table(List.of(MACHINE), lines(machine));
  }

  /// The median of a figure of the machine; NaN if it was not measured.
  double machineMedian(String unit) {
    List<Double> sorted =
        machine.stream()
            .filter(each -> each.unit().equals(unit))
            .map(Sample::value)
            .sorted()
            .toList();
    return sorted.isEmpty() ? Double.NaN : median(sorted);
  }

  List<String> contenders() {
    return samples.stream().map(Sample::contender).distinct().sorted().toList();
  }

  /// The median of a figure; NaN if it was not measured, or if its row has failed.
  double median(String row, String unit, String contender) {
    List<Double> rounds = lines(samples).getOrDefault(new Line(row, unit), Map.of()).get(contender);
    return rounds == null || failedRows.contains(row)
        ? Double.NaN
        : median(rounds.stream().sorted().toList());
  }

  private List<List<String>> table(
      List<String> columns, Map<Line, Map<String, List<Double>>> lines) {
    var table = new ArrayList<List<String>>();
    table.add(Stream.concat(Stream.of(""), columns.stream()).toList());
    String last = "";
    for (var line : lines.entrySet()) {
      String row = line.getKey().row();
      String label =
          (row.isEmpty() ? "" : row.equals(last) ? "the same, " : row + ", ")
              + line.getKey().unit();
      last = row;
      Stream<String> cells = columns.stream().map(column -> cell(line.getValue(), column));
      table.add(Stream.concat(Stream.of(label), cells).toList());
    }
    return table;
  }

  private String cell(Map<String, List<Double>> line, String column) {
    List<Double> sorted = line.getOrDefault(column, List.of()).stream().sorted().toList();
    if (sorted.isEmpty()) {
      return "–";
    }
    String text = number(median(sorted));
    if (sorted.size() > 1) {
      text += " (" + number(sorted.getFirst()) + " to " + number(sorted.getLast()) + ")";
    }
    String compared = line.containsKey(Contender.KAFKA) ? Contender.KAFKA : Contender.BEFORE;
    List<Double> reference = line.get(compared);
    if (reference != null && !reference.contains(0.0) && !column.equals(compared)) {
      text += ", **×%.2f**".formatted(ratio(line.getOrDefault(column, List.of()), reference));
    }
    if (column.equals(Contender.BARNABAS)) {
      text += ratioText(line, Contender.KAFKA_SYNCED, "with both synced");
      text += ratioText(line, Contender.FLOOR, "of the floor");
    }
    return text;
  }

  /// Barnabas's ratio to another contender, if that was measured.
  private String ratioText(Map<String, List<Double>> line, String other, String label) {
    List<Double> reference = line.get(other);
    return reference == null || reference.contains(0.0)
        ? ""
        : ", ×%.2f %s"
            .formatted(ratio(line.getOrDefault(Contender.BARNABAS, List.of()), reference), label);
  }

  private double ratio(List<Double> rounds, List<Double> reference) {
    if (paired && rounds.size() == reference.size()) {
      return median(
          IntStream.range(0, rounds.size())
              .mapToObj(i -> rounds.get(i) / reference.get(i))
              .sorted()
              .toList());
    }
    return median(rounds.stream().sorted().toList()) / median(reference.stream().sorted().toList());
  }

  static double median(List<Double> sorted) {
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  /// Three digits or more.
  static String number(double value) {
    double size = Math.abs(value);
    return (size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : size >= 1 ? "%.2f" : "%.3f")
        .formatted(value);
  }

  /// A line of a table: what was measured, and the unit of this figure.
  private record Line(String row, String unit) {}
}
