package barnabas.tools.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectorLeftoversTest {
  private static final String CLASS = ConnectorSettings.CLASS;
  private static final String POSTGRES = "io.debezium.connector.postgresql.PostgresConnector";

  @Test
  void aSlotIsNamedWithTheStatementThatDropsIt() {
    var shop = Map.of(CLASS, POSTGRES, "slot.name", "shop", "database.hostname", "db1");

    assertThat(ConnectorLeftovers.of(shop).getLast())
        .endsWith("run on db1: SELECT pg_drop_replication_slot('shop');");
    assertThat(ConnectorLeftovers.of(Map.of(CLASS, "PostgresConnector")).getFirst())
        .startsWith("the replication slot debezium stays");
  }

  @Test
  void otherConnectorsAndDroppedSlotsLeaveNothing() {
    assertThat(ConnectorLeftovers.of(Map.of(CLASS, "FileStreamSource"))).isEmpty();
    assertThat(ConnectorLeftovers.of(Map.of(CLASS, POSTGRES, "slot.drop.on.stop", "true")))
        .isEmpty();
  }
}
