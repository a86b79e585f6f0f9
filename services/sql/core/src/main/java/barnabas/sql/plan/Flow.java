package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;

import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Stage;
import barnabas.sql.engine.Wait;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Topics;
import barnabas.sql.topic.Upstream;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The builder to which planners add a query's inputs and stages. Owned by one thread.
final class Flow {
  private final List<Input> inputs = new ArrayList<>();
  private final List<Stage> stages = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final List<Lookup> lookups = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final BitSet firstInputReads = new BitSet();
  private final Language language;
  private final boolean persistent;
  private @Nullable Topics topics;

  /// Null if the rows go to a client.
  private @Nullable Records sink;

  /// Whether the watermark waits for idle partitions.
  private boolean waitsForIdle;

  /// Whether rows with the same key may come from partitions with different numbers.
  private boolean rekeyed;

  private boolean mergesPartitions;
  private long delayMs;

  /// The input topics that persistent queries write.
  private Set<String> resultTopics = Set.of();

  /// An input topic and the step that receives its rows.
  ///
  /// @param tombstones whether records with a null value are passed on too
  /// @param lookedUp whether it is the table of a stream-table join, which has no stream time
  /// @param unread the positions in its rows that no step needs, and that are set to NULL
  /// @param stopsAtLargeRecord whether a record that is too large to read fails the query
  @SuppressWarnings("ArrayRecordComponent")
  record Input(
      Records records,
      Event.Step next,
      boolean tombstones,
      boolean lookedUp,
      int[] unread,
      boolean stopsAtLargeRecord,
      Supplier<DeadLetters> deadLetters) {
    String topic() {
      return records.source().topic();
    }
  }

  Flow(Language language, boolean persistent) {
    this.persistent = persistent;
    this.language = language;
    this.waitsForIdle = language.isAtLeast(Language.V3);
  }

  Language language() {
    return language;
  }

  Relation read(Source source, String alias) {
    return read(source, alias, source.table());
  }

  /// @param tombstones as [Input#tombstones] has it
  Relation read(Source source, String alias, boolean tombstones) {
    return read(source, alias, tombstones, false);
  }

  /// Reads the table of a stream-table join.
  Relation readLookedUp(Source table, String alias) {
    return read(table, alias, true, true);
  }

  private Relation read(Source source, String alias, boolean tombstones, boolean lookedUp) {
    Relation relation = Relation.of(source, alias);
    if (inputs.isEmpty()) {
      relation = relation.after(relation.scope().withReads(this::noteRead), false);
    }
    boolean isV6 = language.isAtLeast(Language.V6);
    inputs.add(
        new Input(
            records(source, isV6),
            relation.end(),
            tombstones,
            lookedUp,
            new int[0],
            isV6 && persistent,
            () -> deadLettersOf(source)));
    addExplanation(
        "read " + source.kind() + " " + source.name() + " from topic '" + source.topic() + "'");
    return relation;
  }

  /// Sets the stream or table that gets the rows.
  Records writeTo(Source target) {
    sink = records(target, false);
    return sink;
  }

  /// Whether a group with a NULL in its key can be a row of the result.
  boolean holdsGroup(List<@Nullable Object> key) {
    return language.isAtLeast(Language.V6) && (sink == null || sink.holdsKey(key));
  }

  /// The only way to drop a row.
  ///
  /// @param columns of the events' values
  Event.Drop drop(List<Field> columns) {
    return (event, reason, out) -> deadLettersOf(event).drop(event, columns, reason, out);
  }

  /// Those of the event's source. A window that closes has no source.
  private DeadLetters deadLettersOf(Event event) {
    if (sink == null || !language.isAtLeast(Language.V6)) {
      return DeadLetters.NONE;
    }
    return inputs.stream()
        .filter(each -> each.topic().equals(event.origin().topic()))
        .findFirst()
        .orElse(inputs.getFirst())
        .deadLetters
        .get();
  }

  /// Only a topic that the user has named gets copies of the source's records.
  private DeadLetters deadLettersOf(Source source) {
    boolean isDefault =
        language.isAtLeast(Language.V6)
            && sink != null
            && sink.source().deadLetters() == null
            && sink.source().defaultDeadLetters().equals(source.deadLetters());
    return new DeadLetters(source.deadLetters(), !isDefault);
  }

  /// They have the schema registry once the flow is connected to the cluster.
  private Records records(Source source, boolean exactKeys) {
    return new Records(source, () -> requireNonNull(topics).registry(), exactKeys);
  }

  /// A table's newest rows. It is loaded when it is first asked.
  Supplier<TableView> view(Source table) {
    lookups.add(new Lookup(table));
    return lookups.getLast();
  }

  /// @return its number
  int add(Stage stage, String what) {
    stages.add(stage);
    addExplanation(what + " [state " + stages.size() + "]");
    return stages.size() - 1;
  }

  /// Adds a stage whose rows are final, and so must be emitted when the stream time of their own
  /// partition says so. Rows with a new key belong to no partition: they follow a watermark that
  /// does not wait for idle ones.
  ///
  /// @return the steps that lead to it, for the left and the right side
  Function<Boolean, Event.Step> addTimed(PartitionDelay.Timed stage, String what) {
    if (rekeyed || !language.isAtLeast(Language.V3)) {
      waitsForIdle = false;
      int number = add(stage, what);
      return right -> Event.Step.toStage(number, right);
    }
    int number =
        add(
            new PartitionDelay(stages.size() + 1, new PartitionDelay.Timers(stage)),
            "keep the timers of each partition");
    add(new PartitionDelay.Woken(stage), what);
    return right -> PartitionDelay.input(number, right);
  }

  /// Adds a stage that delays the rows for the next one, and holds the watermark back for them.
  Event.Step addDelay(long graceMs) {
    Invariant.check(graceMs > 0, "a flow that stores rows for later has a delay", graceMs);
    delayMs += graceMs;
    var delay = new PartitionDelay(stages.size() + 1, new PartitionDelay.Rows(graceMs));
    return PartitionDelay.input(add(delay, "delay the stream's rows by " + graceMs + " ms"), false);
  }

  /// The watermark is behind the partitions by this much.
  long delayMs() {
    return delayMs;
  }

  /// Leaves the columns that no expression reads out of the packets of a stream that is joined with
  /// tables. Stored rows stay whole, because CREATE OR REPLACE may select other columns of them. A
  /// stream's key that no expression reads may be any bytes. Called once all expressions are
  /// compiled.
  void pruneColumns() {
    Input first = inputs.getFirst();
    Source source = first.records().source();
    if (source.table() || !inputs.stream().skip(1).allMatch(Input::lookedUp)) {
      return;
    }
    int width = inputs.size() > 1 && delayMs == 0 ? Scope.of(source, "").slots().size() : 0;
    int[] unread = IntStream.range(0, width).filter(at -> !firstInputReads.get(at)).toArray();
    Records records = source.hasKeyAmong(firstInputReads) ? first.records : records(source, false);
    inputs.set(
        0,
        new Input(
            records,
            first.next,
            first.tombstones,
            false,
            unread,
            first.stopsAtLargeRecord,
            first.deadLetters));
  }

  /// Notes that the rows get a key other than that of their records.
  void markRekeyed() {
    rekeyed = true;
  }

  /// Notes that the results of one key come from several partitions. These must be read in
  /// timestamp order: a table's versions would otherwise begin too late for the joins that use
  /// them.
  void markMergesPartitions() {
    mergesPartitions = true;
  }

  boolean mergesPartitions() {
    return mergesPartitions;
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  List<String> warnings() {
    return warnings;
  }

  /// Adds a line to what EXPLAIN shows.
  void addExplanation(String line) {
    lines.add(line);
  }

  List<Input> inputs() {
    return inputs;
  }

  List<String> lines() {
    return lines;
  }

  List<Stage> stages() {
    return stages;
  }

  /// @param queries as in [Job#upstream]
  void setUpstream(List<Wait> queries) {
    resultTopics = Upstream.of(queries).merged();
  }

  boolean isQueryResult(Source source) {
    return resultTopics.contains(source.topic());
  }

  StreamClocks clocks() {
    return new StreamClocks(
        inputs.stream()
            .filter(input -> !input.lookedUp() && language.isAtLeast(Language.V3))
            .map(Input::topic)
            .collect(toSet()));
  }

  /// Connects it to the cluster.
  ///
  /// @param atClose other resources to close with it
  /// @param queries as in [Job#upstream]
  /// @param planner plans the same query again, for another thread; null to use only one
  Dataflow on(
      Topics given, List<Wait> queries, Runnable atClose, @Nullable Supplier<Flow> planner) {
    // A table view belongs to the reader's thread.
    Supplier<List<Input>> copies =
        planner == null || !lookups.isEmpty() ? null : () -> planner.get().inputsOn(given, queries);
    Set<String> tables = inputs.stream().filter(Input::lookedUp).map(Input::topic).collect(toSet());
    connect(given, queries);
    Upstream upstream = upstream(queries, tables);
    return new Dataflow() {
      @Override
      public int stageCount() {
        return stages.size();
      }

      @Override
      public boolean needsOneReader() {
        return mergesPartitions || !tables.isEmpty();
      }

      @Override
      public Stage stage(int index) {
        return stages.get(index);
      }

      @Override
      public QueryReader intake(int reader, int readers, List<String> positions) {
        var intake =
            new TopicQueryReader(
                given,
                inputs,
                copies,
                upstream,
                clocks(),
                new Watermark(waitsForIdle, delayMs),
                partition -> partition.partition() % readers == reader,
                positions);
        if (mergesPartitions || inputs.stream().filter(each -> !each.lookedUp()).count() > 1) {
          intake.requireOrder();
        }
        return intake;
      }

      @Override
      public void close() {
        lookups.forEach(Lookup::close);
        atClose.run();
      }
    };
  }

  /// A query that keeps the partitions apart waits only for transactions. A join with views waits
  /// only for the tables that queries write.
  private Upstream upstream(List<Wait> queries, Set<String> tables) {
    Upstream all = Upstream.of(queries);
    if (inputs.size() + lookups.size() == 1 && !mergesPartitions) {
      return new Upstream(List.of(), all.merged(), Set.of());
    } else if (lookups.isEmpty()) {
      Set<String> streams =
          inputs.stream().filter(each -> !each.lookedUp()).map(Input::topic).collect(toSet());
      return tables.isEmpty() ? all : all.withTables(tables, streams);
    }
    return all.withTables(
        lookups.stream()
            .map(each -> each.table.topic())
            .filter(resultTopics::contains)
            .collect(toSet()));
  }

  private void connect(Topics given, List<Wait> queries) {
    topics = given;
    setUpstream(queries);
  }

  private void noteRead(int position) {
    Invariant.check(
        IntStream.of(inputs.getFirst().unread).noneMatch(each -> each == position),
        "no expression reads a pruned column",
        position);
    firstInputReads.set(position);
  }

  private List<Input> inputsOn(Topics given, List<Wait> queries) {
    connect(given, queries);
    return inputs;
  }

  private final class Lookup implements Supplier<TableView> {
    private final Source table;
    private @Nullable ViewLease lease;

    Lookup(Source table) {
      this.table = table;
    }

    @Override
    public TableView get() {
      if (lease == null) {
        lease = ViewLease.of(requireNonNull(topics), table);
      }
      return lease.view();
    }

    void close() {
      if (lease != null) {
        lease.close();
      }
    }
  }
}
