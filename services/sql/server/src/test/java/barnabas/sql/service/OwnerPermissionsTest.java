package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.format.Registry;
import barnabas.sql.service.Caller.Permission;
import barnabas.testkit.Barnabas;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OwnerPermissionsTest {
  private volatile boolean mayRead = true;
  private final OwnerPermissions acls = (_, _, right, _) -> mayRead || right != Permission.READ;
  @AutoClose private final SqlFixture sql = new SqlFixture(Barnabas.start(), Registry.NONE, acls);
  private final SqlServiceTest.NotingEngine engine = sql.engine();

  @Test
  void aQueryStopsWhileItsOwnerLacksAPermissionAlsoAfterARestart() {
    startQuery("10.0.0.7");

    mayRead = false;
    sql.service().checkOwners(acls);
    assertThat(engine.jobs).isEmpty();

    sql.restart();
    assertThat(engine.jobs).isEmpty();
    assertThat(query().state()).isEqualTo("ERROR");
    assertThat(query().error()).contains("User:anna lacks the permission READ on the topic in");

    mayRead = true;
    sql.service().checkOwners(acls);
    assertThat(engine.jobs).hasSize(1);
    assertThat(query().error()).isEmpty();
  }

  @Test
  void anOlderQueryKeepsRunningWithAWarning() {
    startQuery("");

    mayRead = false;
    sql.service().checkOwners(acls);

    assertThat(engine.jobs).hasSize(1);
    assertThat(query().error()).contains("lacks the permission READ", "keeps running");
  }

  @Test
  void aQueryNeedsItsOwnersPermissionsWithoutGroups() {
    startQuery("10.0.0.7");

    for (String start :
        List.of("CREATE STREAM b AS", "CREATE OR REPLACE STREAM copy AS", "INSERT INTO copy")) {
      assertThatThrownBy(() -> sql.service().execute(start + " SELECT * FROM s", member("in")))
          .hasMessageContaining("itself needs the permission READ on the topic in");
    }
    String create = "CREATE STREAM b AS SELECT * FROM s";
    assertThatThrownBy(() -> sql.service().execute(create, member("B")))
        .hasMessageContaining("itself needs the permission WRITE");
    sql.service().execute(create, member("other"));
    assertThat(engine.jobs).hasSize(2);
  }

  @Test
  void aQueryFromBeforeAuthenticationStopsUntilAPermittedUserResumesIt() {
    OwnerPermissions secured = (owner, _, _, _) -> !owner.equals(Caller.ANONYMOUS);
    var anonymous = new TestUser(Caller.ANONYMOUS);
    sql.run(
        "CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='in', FORMAT='JSON', PARTITIONS=1)", anonymous);
    sql.run("CREATE STREAM copy AS SELECT * FROM s", anonymous);

    sql.service().checkOwners(secured);
    assertThat(engine.jobs).isEmpty();
    assertThat(query().error()).contains("RESUME");
    var writer = new TestUser("User:bob", "10.0.0.7", (right, _) -> right != Permission.READ);
    assertThatThrownBy(() -> sql.run("RESUME ALL", writer)).hasMessageContaining("READ");

    sql.run("RESUME ALL", new TestUser("User:anna", "10.0.0.7", (_, _) -> true));
    sql.service().checkOwners(secured);
    assertThat(engine.jobs).hasSize(1);
  }

  private static Session member(String groupTopic) {
    return new Session(new TestUser("User:anna", "10.0.0.7", (_, _) -> true, Set.of(groupTopic)));
  }

  private void startQuery(String host) {
    var session = new Session(new TestUser("User:anna", host, (_, _) -> true));
    sql.service()
        .execute(
            "CREATE STREAM s (n INT) WITH (KAFKA_TOPIC='in', FORMAT='JSON', PARTITIONS=1)",
            session);
    sql.service().execute("CREATE STREAM copy AS SELECT * FROM s", session);
  }

  private Answer.QueryInfo query() {
    return sql.service().persistentQueries().getFirst();
  }
}
