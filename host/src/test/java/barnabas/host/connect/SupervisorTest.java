package barnabas.host.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.child.Child;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.ScriptedChild;
import barnabas.process.Message.Kind;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SupervisorTest {
  private static final String A = "g:a:1";
  private static final String B = "g:b:1";

  private final SimWorld world = new SimWorld(1);
  private final Loop loop = world.node("broker").loop("connect");
  private final List<Played> installers = new ArrayList<>();
  private final List<Played> workers = new ArrayList<>();
  private final Supervisor supervisor =
      new Supervisor(
          loop, new PlayedPrograms(), false, Meter.NONE, next -> reported = next.worker());
  private ConnectWorker reported;
  private int routed;
  private boolean restIsOpen;
  private boolean newLogin;
  private String refusal = "";

  @Test
  void theFirstPluginStartsAWorkerAndTheLastEndsIt() {
    running(A);
    assertThat(reported.state()).isEqualTo("running");
    assertThat(routed).isEqualTo(4711);

    install();
    workers.getLast().end(0);

    assertThat(reported.state()).isEqualTo("idle");
    assertThat(workers).singleElement().matches(worker -> worker.stopped);
    assertThat(restIsOpen).isFalse();
  }

  @Test
  void aPluginThatCantBeInstalledDisturbsNoWorkerAndIsTriedAgain() {
    running(A);

    on(() -> supervisor.want(List.of(A, B)));
    assertThat(reported.state()).isEqualTo("installing");
    installers.getLast().say(Kind.INSTALLED, A, "/" + A, "sum");
    installers.getLast().say(Kind.NOT_INSTALLED, B, "no network");
    installers.getLast().end(0);
    assertThat(reported.plugins().getLast().reason()).isEqualTo("no network");
    world.runFor(1_100);

    assertThat(installers).hasSize(3);
    assertThat(reported.state()).isEqualTo("running");
    assertThat(workers).singleElement().matches(worker -> !worker.stopped);
  }

  @Test
  void aNewWorkerStartsOnlyAfterTheOldOneHasEnded() {
    running(A);

    install(A, B);
    assertThat(reported.state()).isEqualTo("starting");
    assertThat(workers).hasSize(1);
    workers.getLast().end(143);

    assertThat(workers.getLast().folders).containsOnlyKeys(A, B);
  }

  @Test
  void aSuspendedWorkerStartsAgainWithItsInstalledPlugins() {
    running(A);

    on(() -> supervisor.suspend("a test"));
    workers.getLast().end(0);
    assertThat(workers).singleElement().matches(worker -> worker.stopped);
    on(() -> supervisor.want(List.of(A)));

    assertThat(workers).hasSize(2);
    assertThat(installers).hasSize(1);
  }

  @Test
  void aNewLoginHasTheWorkerReplaced() {
    running(A);

    newLogin = true;
    workers.getLast().say(Kind.HEARTBEAT);
    assertThat(workers.getLast().stopped).isTrue();
    workers.getLast().end(143);

    assertThat(workers).hasSize(2);
  }

  @Test
  void ofPluginsWithTheSameCoordinatesTheLastIsLoaded() {
    install(A, A + " +g:driver:1");

    assertThat(workers.getLast().folders).containsOnlyKeys(A + " +g:driver:1");
  }

  @Test
  void anInstallerForAnOutdatedListIsKilledAndNotBelieved() {
    running(A);
    on(() -> supervisor.want(List.of(B, A)));

    on(() -> supervisor.want(List.of(A)));
    assertThat(installers.get(1).killed).isTrue();
    installers.get(1).end(137);

    assertThat(installers).hasSize(3);
    assertThat(workers).singleElement().matches(worker -> !worker.stopped);
  }

  @Test
  void anInstallerThatDiesTakesNoPluginFromTheWorker() {
    running(A);
    on(() -> supervisor.want(List.of(B, A)));

    installers.getLast().end(137);

    assertThat(reported.plugins().getFirst().reason()).contains("137");
    assertThat(workers).singleElement().matches(worker -> !worker.stopped);
  }

  @Test
  void aWorkerThatKeepsFailingSaysWhyAndWaitsLongerEachTime() {
    install(A);
    for (long pauseMs : List.of(1_000L, 2_000L, 4_000L)) {
      int before = workers.size();
      workers.getLast().say(Kind.PROBLEM, "wrong password");
      workers.getLast().end(1);
      assertThat(reported.state() + ": " + reported.reason()).isEqualTo("failed: wrong password");

      world.runFor(pauseMs - 100);
      assertThat(workers).hasSize(before);
      world.runFor(200);
      assertThat(workers).hasSize(before + 1);
    }
    workers.getLast().say(Kind.READY, "1");

    assertThat(reported.state()).isEqualTo("running");
  }

  @Test
  void aFailureWithTheOldPluginsIsNotHeldAgainstTheNewOnes() {
    install(A);
    on(() -> supervisor.want(List.of(B)));
    workers.getLast().end(1);

    installers.getLast().say(Kind.INSTALLED, B, "/" + B, "sum");
    installers.getLast().end(0);

    assertThat(reported.state()).isEqualTo("starting");
    assertThat(workers.getLast().folders).containsOnlyKeys(B);
  }

  @Test
  void everyReasonFitsIntoAStringOfTheProtocol() {
    String endless = "€".repeat(20_000);
    on(() -> supervisor.want(List.of(A, B)));
    installers.getLast().say(Kind.INSTALLED, A, "/" + A, "sum");
    installers.getLast().say(Kind.PRINTED, endless);
    installers.getLast().end(1);

    workers.getLast().say(Kind.PRINTED, endless);
    workers.getLast().end(1);

    assertThat(List.of(reported.reason(), reported.plugins().getLast().reason()))
        .allMatch(reason -> reason.contains("€") && 3 * reason.length() <= Short.MAX_VALUE);
  }

  @Test
  void settingsThatWereCorrectedAreTakenWithoutARestart() {
    refusal = "there is no file";
    install(A);
    assertThat(reported.reason()).isEqualTo(refusal);

    refusal = "";
    world.runFor(1_100);

    assertThat(workers).hasSize(1);
  }

  @Test
  void aSilentWorkerIsKilled() {
    running(A);
    world.runFor(RestartPolicy.SILENCE_MS_MAX - 1_000);
    workers.getLast().say(Kind.HEARTBEAT);
    world.runFor(RestartPolicy.SILENCE_MS_MAX - 1_000);
    assertThat(workers.getLast().killed).isFalse();

    world.runFor(2_000);

    assertThat(workers.getLast().killed).isTrue();
  }

  @Test
  void aStopWaitsForTheWorkerButNotForEver() {
    running(A);
    var stopped = new AtomicBoolean();

    on(() -> supervisor.stop(() -> stopped.set(true)));
    workers.getLast().say(Kind.HEARTBEAT);
    world.runFor(RestartPolicy.STOP_MS_MAX);
    assertThat(workers.getLast().killed).isTrue();
    assertThat(stopped).isFalse();
    workers.getLast().end(137);
    world.runFor(100_000);

    assertThat(stopped).isTrue();
    assertThat(workers).hasSize(1);
  }

  private void running(String plugin) {
    install(plugin);
    workers.getLast().say(Kind.READY, "4711");
  }

  private void install(String... plugins) {
    on(() -> supervisor.want(List.of(plugins)));
    for (String plugin : plugins) {
      installers.getLast().say(Kind.INSTALLED, plugin, "/" + plugin, "sum");
    }
    installers.getLast().end(0);
  }

  private void on(Runnable task) {
    loop.post(task);
    world.runFor(10);
  }

  /// A process, with the plugin folders that it was given.
  private final class Played extends ScriptedChild {
    final Map<String, String> folders;

    Played(Map<String, String> folders, Child.Listener listener) {
      super(listener, SupervisorTest.this::on);
      this.folders = folders;
    }
  }

  private final class PlayedPrograms implements Programs {
    @Override
    public Child installer(
        List<String> plugins, Map<String, String> inUse, Child.Listener listener) {
      installers.add(new Played(inUse, listener));
      return installers.getLast();
    }

    @Override
    public Child worker(Map<String, String> folders, Child.Listener listener) throws IOException {
      if (!refusal.isEmpty()) {
        throw new IOException(refusal);
      }
      restIsOpen = true;
      workers.add(new Played(folders, listener));
      return workers.getLast();
    }

    @Override
    public boolean hasNewLogin() {
      return newLogin;
    }

    @Override
    public void route(int port) {
      routed = port;
    }

    @Override
    public String url() {
      return "";
    }

    @Override
    public void closeRest() {
      restIsOpen = false;
    }
  }
}
