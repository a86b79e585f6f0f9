package barnabas.host.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.child.Child;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.ScriptedChild;
import barnabas.host.os.HostMeter.CounterReading;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SqlSupervisorTest {
  private final SimWorld world = new SimWorld(1);
  private final Loop loop = world.node("broker").loop("sql");
  private final List<ScriptedChild> servers = new ArrayList<>();
  private final SqlSupervisor supervisor =
      new SqlSupervisor(loop, new PlayedProgram(), Meter.NONE, next -> reported = next);
  private SqlSupervisor.Status reported;
  private String refusal = "";
  private boolean newLogin;

  @Test
  void theServerRunsWhileThisBrokerIsNamed() {
    running();
    assertThat(reported.server().state()).isEqualTo("running");
    assertThat(reported.server().url()).isEqualTo("http://here:4711");

    on(() -> supervisor.want(false));
    assertThat(servers.getLast().stopped).isTrue();
    servers.getLast().end(143);
    world.runFor(100_000);

    assertThat(reported.server().state()).isEqualTo("idle");
    assertThat(reported.server().url()).isEmpty();
    assertThat(reported.metrics()).isEmpty();
    assertThat(servers).hasSize(1);
  }

  @Test
  void aNewServerStartsOnlyAfterTheOldOneHasEnded() {
    running();

    on(() -> supervisor.want(false));
    on(() -> supervisor.want(true));
    assertThat(reported.server().state()).isEqualTo("starting");
    assertThat(servers).hasSize(1);
    servers.getLast().end(143);

    assertThat(servers).hasSize(2);
  }

  @Test
  void aNewLoginHasTheServerReplaced() {
    running();

    newLogin = true;
    servers.getLast().say(Kind.HEARTBEAT);
    assertThat(servers.getLast().stopped).isTrue();
    assertThat(reported.server().state()).isEqualTo("starting");
    servers.getLast().end(143);

    assertThat(servers).hasSize(2);
    assertThat(servers.getLast().stopped).isFalse();
  }

  @Test
  void aServerThatDiesIsStartedAgainAfterAPause() {
    running();

    servers.getLast().end(137);
    on(() -> supervisor.want(true));
    assertThat(reported.metrics())
        .containsExactly(new CounterReading("sql_server_up", List.of(), 0));
    assertThat(servers).hasSize(1);
    world.runFor(1_100);

    assertThat(servers).hasSize(2);
  }

  @Test
  void settingsThatWereCorrectedAreTakenWithoutARestart() {
    refusal = "there is no file";
    on(() -> supervisor.want(true));
    assertThat(reported.server().state() + ": " + reported.server().reason())
        .isEqualTo("failed: " + refusal);

    refusal = "";
    world.runFor(1_100);
    servers.getLast().say(Kind.READY, "4711", "0");

    assertThat(reported.server().state()).isEqualTo("running");
    assertThat(reported.server().reason()).isEmpty();
  }

  @Test
  void samplesCountFromTheirHeartbeatOn() {
    running();

    servers.getLast().say(Kind.SAMPLE, "7", "sql_query_rows", "query", "Q");
    assertThat(reported.metrics()).hasSize(1);
    servers.getLast().say(Kind.HEARTBEAT);

    assertThat(reported.metrics())
        .contains(new CounterReading("sql_query_rows", List.of("query", "Q"), 7));
  }

  @Test
  void aFrozenServerCountsAsDownUntilItsNextHeartbeat() {
    running();

    world.runFor(RestartPolicy.DOWN_AFTER_MS + 1_000);
    assertThat(reported.metrics()).contains(new CounterReading("sql_server_up", List.of(), 0));

    servers.getLast().say(Kind.HEARTBEAT);
    assertThat(reported.metrics()).contains(new CounterReading("sql_server_up", List.of(), 1));
  }

  @Test
  void aSilentServerIsKilled() {
    running();

    world.runFor(RestartPolicy.SILENCE_MS_MAX + 1_000);

    assertThat(servers.getLast().killed).isTrue();
  }

  @Test
  void aServerThatStopsStillGetsAnswersAndIsWaitedFor() {
    running();
    var stopped = new AtomicBoolean();

    on(() -> supervisor.stop(() -> stopped.set(true)));
    servers.getLast().say(Kind.LOGIN, "127.0.0.1", "1", "1", "alice", "secret", "true");
    assertThat(servers.getLast().heard).hasSize(1);
    assertThat(stopped).isFalse();
    servers.getLast().end(143);

    assertThat(stopped).isTrue();
    assertThat(servers).hasSize(1);
  }

  private void running() {
    on(() -> supervisor.want(true));
    servers.getLast().say(Kind.READY, "4711", "0");
  }

  private void on(Runnable task) {
    loop.post(task);
    world.runFor(10);
  }

  private final class PlayedProgram implements Program {
    @Override
    public Child start(Child.Listener listener) throws IOException {
      if (!refusal.isEmpty()) {
        throw new IOException(refusal);
      }
      newLogin = false;
      servers.add(new ScriptedChild(listener, SqlSupervisorTest.this::on));
      return servers.getLast();
    }

    @Override
    public String whyOutdated() {
      return newLogin ? "the file of sql.client.config has changed" : "";
    }

    @Override
    public Places places(Message ready) {
      return new Places("http://here:" + ready.field(0), "");
    }

    @Override
    public boolean answer(Message question, Child child) {
      child.send(Message.of(Kind.VERDICT, question.field(2), "UNKNOWN", ""));
      return true;
    }
  }
}
