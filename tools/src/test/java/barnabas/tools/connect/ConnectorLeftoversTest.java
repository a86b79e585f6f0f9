package barnabas.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectorLeftoversTest {
  private static final String CLASS = ConnectorSettings.CLASS;
  private static final String POSTGRES = "io.debezium.connector.postgresql.PostgresConnector";

  @Test
  void aSlotIsNamedWithTheStatementThatDropsIt() {
    var shop = Map.of(CLASS, POSTGRES, "slot.name", "shop", "database.hostname", "db1");

    assertThat(leftovers(shop).getLast())
        .endsWith("run on db1: SELECT pg_drop_replication_slot('shop');");
    assertThat(leftovers(Map.of(CLASS, "PostgresConnector")).getFirst())
        .startsWith("the replication slot debezium stays");
  }

  @Test
  void otherConnectorsAndDroppedSlotsLeaveNothing() {
    assertThat(leftovers(Map.of(CLASS, "FileStreamSource"))).isEmpty();
    assertThat(leftovers(Map.of(CLASS, POSTGRES, "slot.drop.on.stop", "true"))).isEmpty();
  }

  @Test
  void aSinksGroupIsNamedUnlessItsOffsetsAreDeleted() {
    var sink = Map.of(CLASS, "FileStreamSink", "topics", "lines");

    assertThat(leftovers(sink).getFirst()).endsWith("groups delete connect-out'");
    assertThat(ConnectorLeftovers.of(sink, "out", false)).isEmpty();
  }

  private static List<String> leftovers(Map<String, String> settings) {
    return ConnectorLeftovers.of(settings, "out", true);
  }
}
