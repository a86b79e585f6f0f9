package barnabas.tools.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.connection.PropertiesFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two brokers with TLS, SCRAM and ACLs, and a copier with the permissions that the manual lists.
@Tag("slow")
class SecuredStandbyTest {
  private static final List<String> AT_PRIMARY =
      List.of(
          "--cluster --operation cluster-action,describe,describe-configs,alter",
          "--topic * --operation read,describe-configs",
          "--group * --operation describe-configs");
  private static final List<String> AT_STANDBY =
      List.of(
          "--cluster --operation cluster-action,describe,describe-configs,alter,alter-configs",
          "--topic * --operation all",
          "--group * --operation all");

  @TempDir Path folder;

  @Test
  void aCopierWithTheListedPermissionsCopiesAllAndKeepsItsOwn() throws Exception {
    try (Broker east = secured("east", AT_PRIMARY);
        Broker west = secured("west", AT_STANDBY)) {
      run(east, "east/admin", "secret", "users add alice --write-config " + config("alice")).done();
      run(east, "east/admin", "", "acls add --user alice --role consumer --topic orders --group g")
          .done();
      run(east, "east/admin", "one\ntwo\n", "produce orders").done();
      run(east, "east/admin", "", "queues set q --from earliest").done();
      run(east, "alice", "", "consume orders --group g").done();
      String from = " --from " + east.address + " --from-config ";
      String follow = "standby follow --once" + from + config("east/copier");

      assertThat(
              run(west, "west/copier", "", "standby follow --once" + from + config("alice"))
                  .refused())
          .contains("CLUSTER_AUTHORIZATION_FAILED");
      assertThat(run(west, "west/copier", "", follow).err()).doesNotContain("not copied");
      run(west, "west/copier", "", "standby drill").done();
      run(west, "west/admin", "", "standby switch --execute" + from + config("east/admin")).done();

      assertThat(run(west, "west/copier", "", "users list").out()).contains("alice");
      assertThat(run(west, "west/copier", "", "acls list").out()).contains("alice", "orders");
      assertThat(run(west, "west/admin", "", "consume orders --group g").done()).isEmpty();
      assertThat(run(west, "west/admin", "", "configs describe --group q").out())
          .contains("earliest");
    }
  }

  private Broker secured(String name, List<String> permissions) throws Exception {
    Path keys = folder.resolve(name);
    CommandResult.of("", "secure", "--bind", "127.0.0.1", "--dir=" + keys).done();
    var settings = PropertiesFile.read(keys.resolve("server.properties"));
    settings.remove("advertised.listeners");
    settings.put("listeners", "SASL_SSL://127.0.0.1:0");
    settings.put("offsets.topic.num.partitions", "1");
    var broker = new Broker(keys, settings);
    run(
            broker,
            name + "/admin",
            name,
            "users add copier --write-config " + config(name + "/copier"))
        .done();
    permissions.forEach(
        each -> run(broker, name + "/admin", "", "acls add --user copier " + each).done());
    return broker;
  }

  private CommandResult run(Broker broker, String user, String input, String command) {
    return broker.input(input, (command + " --command-config " + config(user)).split(" ", -1));
  }

  private Path config(String user) {
    return folder.resolve(user + ".properties");
  }
}
