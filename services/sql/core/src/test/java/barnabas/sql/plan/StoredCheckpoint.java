package barnabas.sql.plan;

import barnabas.sql.engine.Job;
import barnabas.sql.type.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// A query as the catalogue has it, and its state after some steps of a fixed input. A file has a
/// paragraph for each query.
///
/// @param state as [MemoryEngine#checkpoint] gives it
record StoredCheckpoint(Job job, int steps, List<String> state) {
  private static final String STATEMENT = "statement ";
  private static final String STEPS = "steps ";
  private static final String REVERSIBLE =
      "COUNT(*), SUM(n), SUM(CAST(n AS DECIMAL(9,2))), SUM(n / 7e0), AVG(n), ROUND(STDDEV_SAMPLE(n), 6),"
          + " ROUND(CORRELATION(n, n % 7), 6), COLLECT_LIST(n), HISTOGRAM(f)";
  private static final String OTHERS =
      "COUNT_DISTINCT(f), MIN(n), MAX(f), TOPK(n, 2), TOPK(n, f, 2), TOPKDISTINCT(f, 2), COLLECT_SET(f),"
          + " EARLIEST_BY_OFFSET(n), EARLIEST_BY_OFFSET(n, 2), LATEST_BY_OFFSET(n), LATEST_BY_OFFSET(n, 9)";
  private static final String TYPES =
      "COLLECT_LIST(STRUCT(a := n % 2 = 0, b := TO_BYTES(f, 'utf8'), c := FROM_UNIXTIME(n), d := FROM_DAYS(n % 999),"
          + " e := CAST('01:02:03' AS TIME), g := MAP(f := ARRAY[n]), h := CAST(NULL AS INT)))";
  private static final String NULL_GROUP =
      "CREATE TABLE o WITH (KEY_FORMAT='JSON') AS SELECT NULLIF(n % 2, 0) AS odd, "
          + REVERSIBLE
          + " FROM t GROUP BY NULLIF(n % 2, 0)";
  private static final String BY_KEY = " FROM s WINDOW %s GROUP BY k EMIT %s";
  private static final String WITHIN = " r WITHIN 20 MILLISECONDS %s ON s.k = r.k";

  /// Writes a new file with today's code, and leaves out what the files beside it have.
  ///
  /// @param arguments its path
  public static void main(String[] arguments) throws IOException {
    String sums = "SELECT k, WINDOWSTART, WINDOWEND, SUM(n)" + BY_KEY;
    String grace = ", GRACE PERIOD 20 MILLISECONDS)";
    String pairs = "SELECT s.n, r.n FROM s ";
    String table = "SELECT s.n, t.n FROM s LEFT JOIN t %s ON s.k = t.k";
    List<String> paragraphs =
        List.of(
            paragraph(12, "SELECT k, " + REVERSIBLE + ", " + OTHERS + " FROM s GROUP BY k"),
            paragraph(
                20,
                "CREATE TABLE o AS SELECT n % 2 AS odd, " + REVERSIBLE + " FROM t GROUP BY n % 2"),
            paragraph(4, "SELECT k, " + TYPES + " FROM s GROUP BY k"),
            // Enough for the registers of a HyperLogLog, and for a timeline of two levels.
            paragraph(2_100, "SELECT n >= 0, COUNT_DISTINCT(n) FROM s GROUP BY n >= 0"),
            paragraph(
                45,
                "SELECT n >= 0, WINDOWSTART, COUNT(*) FROM s WINDOW SESSION (1 MILLISECOND, GRACE PERIOD 1 SECOND) GROUP BY n >= 0 EMIT FINAL"),
            paragraph(12, sums.formatted("TUMBLING (SIZE 50 MILLISECONDS" + grace, "CHANGES")),
            paragraph(
                12,
                sums.formatted(
                    "HOPPING (SIZE 40 MILLISECONDS, ADVANCE BY 20 MILLISECONDS" + grace, "FINAL")),
            paragraph(12, sums.formatted("SESSION (25 MILLISECONDS" + grace, "CHANGES")),
            paragraph(12, pairs + "LEFT JOIN" + WITHIN.formatted("")),
            paragraph(12, pairs + "FULL JOIN" + WITHIN.formatted("GRACE PERIOD 20 MILLISECONDS")),
            paragraph(24, "SELECT k, n FROM t WHERE n % 2 = 0"),
            paragraph(20, "CREATE TABLE o AS SELECT t.k, t.n, u.n FROM t JOIN u ON t.k = u.k"),
            paragraph(20, "CREATE TABLE o AS SELECT t.k, t.n, u.n FROM t LEFT JOIN u ON t.f = u.k"),
            paragraph(
                20,
                "CREATE TABLE o AS SELECT f, ATTR(k), ATTR(f), SUM_LIST(ARRAY[n, 1]) FROM t GROUP BY f",
                Language.V2),
            paragraph(12, table.formatted(""), Language.V3),
            paragraph(12, table.formatted("GRACE PERIOD 20 MILLISECONDS"), Language.V3),
            paragraph(
                12, sums.formatted("TUMBLING (SIZE 50 MILLISECONDS" + grace, "FINAL"), Language.V3),
            paragraph(
                12,
                pairs + "FULL JOIN" + WITHIN.formatted("GRACE PERIOD 20 MILLISECONDS"),
                Language.V3),
            paragraph(
                12,
                "CREATE STREAM o AS SELECT * FROM s FULL JOIN"
                    + WITHIN.formatted("")
                    + " FULL JOIN s z WITHIN 20 MILLISECONDS ON s.k = z.k",
                Language.V4),
            paragraph(20, NULL_GROUP, Language.V6));
    Path file = Path.of(arguments[0]);
    List<String> fresh = new ArrayList<>(paragraphs);
    try (Stream<Path> others = Files.list(file.toAbsolutePath().getParent())) {
      for (Path other : others.toList()) {
        fresh.removeIf(Files.readString(other)::contains);
      }
    }
    Files.writeString(file, String.join("\n", fresh), StandardOpenOption.CREATE_NEW);
  }

  static Stream<StoredCheckpoint> read(String file) {
    return Stream.of(file.split("\\R\\R", -1)).map(StoredCheckpoint::parse);
  }

  /// Sends a record to each topic in each step. The stored states depend on these records.
  static MemoryEngine play(MemoryEngine engine, int fromStep, int toStep) {
    var random = new Random(1);
    for (int step = 0; step < toStep; step++) {
      for (String topic : List.of("s", "r", "t", "u")) {
        String key = "k" + random.nextInt(5);
        String row =
            "{\"n\":" + random.nextInt(1_000_000) + ",\"f\":\"k" + random.nextInt(5) + "\"}";
        boolean deleted = random.nextInt(5) == 0 && (topic.equals("t") || topic.equals("u"));
        long timeMs = 5L * step + random.nextInt(12);
        if (step >= fromStep) {
          engine.send(topic, key, deleted ? null : row, timeMs).catchUp();
        }
      }
    }
    return engine;
  }

  MemoryEngine emptyEngine() {
    return new MemoryEngine(Jobs.parse(job));
  }

  @Override
  public String toString() {
    return job.statements().getLast();
  }

  private static StoredCheckpoint parse(String paragraph) {
    List<String> lines = new ArrayList<>(paragraph.lines().toList());
    List<String> statements = new ArrayList<>();
    while (lines.getFirst().startsWith(STATEMENT)) {
      statements.add(lines.removeFirst().substring(STATEMENT.length()));
    }
    int steps = Integer.parseInt(lines.removeFirst().substring(STEPS.length()));
    boolean persistent = Language.text(statements.getLast()).startsWith("CREATE");
    return new StoredCheckpoint(new Job("Q", statements, persistent, List.of()), steps, lines);
  }

  private static String paragraph(int steps, String query) {
    return paragraph(steps, query, Language.V1);
  }

  private static String paragraph(int steps, String query, Language language) {
    List<String> lines = new ArrayList<>();
    Script.stored(query, language).statements().forEach(each -> lines.add(STATEMENT + each));
    lines.add(STEPS + steps);
    lines.addAll(play(new MemoryEngine(Script.job(query, language)), 0, steps).checkpoint());
    return String.join("\n", lines) + "\n";
  }
}
