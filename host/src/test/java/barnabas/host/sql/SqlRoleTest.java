package barnabas.host.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.Features;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Which brokers run a SQL server, and why one restarts.
class SqlRoleTest {
  private static final int LEVEL = Features.SQL_FAILOVER_LEVEL;
  private static final Map<String, String> ON_ONE = Map.of("sql.node", " 1 ");

  @Test
  void everyBrokerRunsAServerOnceOneIsNamed() {
    assertThat(SqlRole.of(1, Map.of(), 3, LEVEL)).isNull();
    assertThat(SqlRole.of(1, ON_ONE, 1, LEVEL)).isEqualTo(new SqlRole(1, true, 1, 0));
    assertThat(SqlRole.of(1, ON_ONE, 2, LEVEL)).isEqualTo(new SqlRole(1, true, 2, 2));
    assertThat(SqlRole.of(5, ON_ONE, 5, LEVEL)).isEqualTo(new SqlRole(5, false, 3, 3));
  }

  @Test
  void onlyTheNamedBrokerRunsAServerUntilTheUpgradeIsFinalized() {
    assertThat(SqlRole.of(1, ON_ONE, 3, LEVEL - 1)).isEqualTo(new SqlRole(1, true, 1, 0));
    assertThat(SqlRole.of(2, ON_ONE, 3, LEVEL - 1)).isNull();
  }

  @Test
  void aSingleBrokerKeepsItsCheckpointsInTopicsOnceTheUpgradeIsFinalized() {
    assertThat(SqlRole.of(1, ON_ONE, 1, Features.SQL_LEVEL)).isEqualTo(new SqlRole(1, true, 1, 1));
  }

  @Test
  void standbysAndReplicationCanBeTurnedOff() {
    var noStandby = Map.of("sql.node", "1", "sql.standby.enable", "FALSE");
    var noReplication = Map.of("sql.node", "1", "sql.checkpoint.replication.enable", "false");

    assertThat(SqlRole.of(1, noStandby, 3, LEVEL)).isEqualTo(new SqlRole(1, true, 3, 3));
    assertThat(SqlRole.of(2, noStandby, 3, LEVEL)).isNull();
    assertThat(SqlRole.of(2, noReplication, 3, LEVEL)).isEqualTo(new SqlRole(2, false, 3, 0));
  }

  @Test
  void aRestartNamesItsCause() {
    var three = new SqlRole(1, true, 3, 3);

    assertThat(three.whyOutdated(three)).isEmpty();
    assertThat(new SqlRole(1, false, 3, 3).whyOutdated(three)).contains("sql.node");
    assertThat(new SqlRole(1, true, 1, 0).whyOutdated(three)).contains("finalized");
    assertThat(new SqlRole(1, true, 2, 2).whyOutdated(three)).contains("number of brokers");
  }
}
