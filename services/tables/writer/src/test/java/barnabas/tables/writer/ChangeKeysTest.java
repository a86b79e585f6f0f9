package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import barnabas.tables.catalog.Inspection.Inference;
import barnabas.tables.catalog.WriterOptions;
import barnabas.tables.columns.KafkaColumns;
import barnabas.tables.files.PinnedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Debezium's changes with several key schemas in one topic.
class ChangeKeysTest {
  private static final String TIME = "string','name':'io.debezium.time.ZonedTimestamp";
  private static final String EXACT_TIME = "'2026-12-20T10:00:00.123456Z'";
  private static final String FINER_TIME = "'2026-12-20T10:00:00.1234561Z'";

  @TempDir Path folder;
  @AutoClose TableRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new TableRig(folder);
  }

  @Test
  void equalKeysOfTwoSourceTablesAreDifferentRows() {
    var topic = rig.topic();
    for (String id : List.of("1", "2")) {
      change(topic, "users", "user_id", "int32", id, "user " + id);
      change(topic, "orders", "order_id", "int32", id, "order " + id);
    }
    topic.write();

    change(topic, "orders", "order_id", "int32", "1", null);
    change(topic, "users", "id", "int64", "2", "renamed");

    assertThat(topic.write().rows()).containsExactly("user 1", "order 2", "renamed");
    assertThat(topic.verify().differences()).isZero();
  }

  /// The first key is exact. The others are rounded to it when they are read.
  static Stream<Arguments> keysThatAreEqualWhenRounded() {
    return Stream.of(
        arguments(
            TIME, EXACT_TIME, FINER_TIME, "'2026-12-20T10:00:00.1234562Z'", "below a microsecond"),
        arguments("string", "'a?'", "'a\\ud800'", "'a\\ud801'", "not valid Unicode"),
        arguments(
            "double", "0.5", "0.50000000000000000001", "0.50000000000000000002", "more digits"),
        arguments("int32", "1", "1,'other':1", "1,'other':2", "lacks the field other"));
  }

  @ParameterizedTest
  @MethodSource("keysThatAreEqualWhenRounded")
  void anInexactKeyNeverReplacesOrDeletesTheRowOfAnotherKey(
      String type, String exact, String second, String third, String reason) {
    var rejecting = rig.topic();
    var keeping = rig.topic("iceberg.inexact.records=keep");
    for (var topic : List.of(rejecting, keeping)) {
      change(topic, "users", "id", type, exact, "exact");
      change(topic, "users", "id", type, second, "old");
      change(topic, "users", "id", type, third, "deleted");
      topic.write();
      change(topic, "users", "id", type, second, "new");
      change(topic, "users", "id", type, third, null);
      topic.write();
      assertThat(topic.verify().differences()).isZero();
    }

    assertThat(rejecting.rows()).containsExactly("exact");
    assertThat(rejecting.reasons()).hasSize(3).allMatch(each -> each.contains(reason));
    assertThat(keeping.rows()).containsExactly("exact", "new");
  }

  @Test
  void aTableWithRowsUnderRoundedKeysRoundsKeysUntilItIsRewritten() {
    var topic = rig.topic(WriterOptions.FINALIZED + "=false", "iceberg.inexact.records=keep");
    change(topic, "users", "at", TIME, EXACT_TIME, "exact");
    change(topic, "users", "at", TIME, FINER_TIME, "old");
    topic.write();

    topic.configs.put(WriterOptions.FINALIZED, "true");
    change(topic, "users", "at", TIME, FINER_TIME, "new");

    assertThat(topic.write().rows()).containsExactly("new");
    assertThat(topic.verify().differences()).isZero();

    topic.change(null, Inference.NEVER, true);

    assertThat(topic.run(topic.writer).rewrite()).isNull();
    assertThat(topic.rows()).containsExactly("exact", "new");
    assertThat(topic.verify().differences()).isZero();
  }

  @Test
  void aKeyThatChangesItsTypeOrItsColumnBlocksTheTable() {
    var retyped = rig.topic();
    var moved = rig.topic();
    for (var topic : List.of(retyped, moved)) {
      change(topic, "users", "id", "int32", "1", "a");
      topic.write();
    }

    change(retyped, "users", "id", "string", "'1'", "b");
    change(moved, "users", "v", "int32", "1", "b");

    retyped.resume("the key schema (id string) follows (id integer)");
    moved.resume("the key schema (v integer) follows (id integer)");
  }

  @Test
  void aTableOfRelease04KeepsItsKeysAndIsBlockedByASecondSource() {
    var topic = rig.topic();
    change(topic, "users", "user_id", "int32", "1", "old");
    change(topic, "users", "user_id", "int32", "2", "kept");
    writeAsRelease04(topic);

    change(topic, "orders", "order_id", "int32", "2", "order");
    change(topic, "users", "user_id", "int32", "1", "new");

    topic.resume("the key schema (order_id integer) follows (user_id integer)");
    assertThat(topic.rows()).containsExactly("kept", "order", "new");
  }

  @Test
  void keySchemasThatRelease04HasMetMeanTheSameRows() {
    var topic = rig.topic();
    change(topic, "users", "id", "int32", "1", "a");
    change(topic, "users", "v", "int32", "2", "b");
    writeAsRelease04(topic);
    assertThat(topic.verify().differences()).isZero();

    change(topic, "users", "v", "int32", "2", "c");

    assertThat(topic.write().rows()).containsExactly("a", "c");
    assertThat(topic.verify().differences()).isZero();
  }

  @Test
  void sourcesWhoseKeysRelease04HasMixedAreNamedOnce() {
    var topic = rig.topic();
    change(topic, "users", "user_id", "int32", "1", "user");
    change(topic, "orders", "order_id", "int32", "2", "order");
    writeAsRelease04(topic);

    change(topic, "orders", "order_id", "int32", "2", "paid");
    topic.resume("release 0.4");
    change(topic, "orders", "order_id", "int32", "2", "sent");

    assertThat(topic.write().rows()).containsExactly("user", "sent");
  }

  @Test
  void aSecondKeySpaceWaitsUntilTheUpgradeIsFinalized() {
    var topic = rig.topic(WriterOptions.FINALIZED + "=false");
    change(topic, "users", "user_id", "int32", "1", "user");
    change(topic, "orders", "order_id", "int32", "1", "order");

    assertThat(topic.run(topic.writer).reason()).contains("finalize");
    assertThat(topic.rows()).containsExactly("user");

    topic.configs.put(WriterOptions.FINALIZED, "true");
    assertThat(topic.write().rows()).containsExactly("user", "order");
  }

  /// That release stores no key schemas and no `compacted`, and has all keys in the first space.
  private void writeAsRelease04(TableRig.Topic topic) {
    String known =
        "{'schema':{'name':'','fields':['%s'],'types':['integer']},'source':'','columns':[],'space':0}";
    String all =
        String.join(
            ",", Stream.of("id", "v", "user_id", "order_id").map(known::formatted).toList());
    topic.configs.put("iceberg.mode", "upsert");
    rig.context
        .catalog()
        .create("kafka." + topic.name, topic.name, KafkaColumns.ROWS, false)
        .table()
        .updateProperties()
        .set("barnabas.keys", ("{'schemas':[" + all + "]}").replace('\'', '"'))
        .commit();
    PinnedTable table = topic.write().table();
    table.table().updateProperties().remove("barnabas.keys").commit();
    table.append(table.position().replaceFirst("\"compacted\":\\[[^]]*],", ""), List.of());
  }

  /// @param text null for a delete
  private static void change(
      TableRig.Topic topic, String table, String field, String type, String id, String text) {
    topic.send(
        "{'schema':{'type':'struct','fields':[{'field':'%s','type':'%s'}]},'payload':{'%1$s':%3$s}}"
            .formatted(field, type, id)
            .replace('\'', '"'),
        """
        {'schema':{'type':'struct','fields':[{'field':'op','type':'string'},
          {'field':'source','type':'struct','fields':[{'field':'table','type':'string'}]},
          {'field':'after','type':'struct','fields':[{'field':'v','type':'string'}]}]},
         'payload':{'op':'%s','source':{'table':'%s'},'after':%s}}"""
            .formatted(
                text == null ? "d" : "u", table, text == null ? null : "{'v':'" + text + "'}"));
  }
}
