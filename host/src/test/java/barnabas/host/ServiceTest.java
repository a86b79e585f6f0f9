package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.child.RestartPolicy;
import barnabas.host.child.RunningService;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.process.ServiceState;
import barnabas.wire.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceTest {
  private static final Path JARS = Path.of("jars");
  private static final Map<String, String> ON = Map.of("on", "true");
  private static final Service.Context SERVING =
      new Service.Context(null, null, null, null, null, null, null);

  private final List<String> events = new ArrayList<>();

  @Test
  void aServiceStartsOnceWhenItIsWantedAndTheNodeServes() {
    var service = new Recorded(JARS, "");
    assertThat(service.status("A")).isEqualTo("idle");
    service.configure(ON, ClusterImage.EMPTY);
    assertThat(service.status("A")).isEqualTo("starting");
    assertThat(events).isEmpty();

    service.begin(SERVING);
    service.configure(Map.of(), ClusterImage.EMPTY);
    service.configure(ON, ClusterImage.EMPTY);

    assertThat(events).containsExactly("start", "wanted true", "wanted false", "wanted true");
    assertThat(service.status("A")).isEqualTo("running for A");
    service.stop();
    assertThat(events).endsWith("stop");
  }

  @Test
  void anUnwantedDisabledMissingOrStoppedServiceNeverStarts() {
    var unwanted = new Recorded(JARS, "");
    var disabled = new Recorded(JARS, "forbidden");
    var missing = new Recorded(null, "");
    var stopped = new Recorded(JARS, "");
    stopped.stop();

    unwanted.begin(SERVING);
    for (Recorded service : List.of(disabled, missing, stopped)) {
      service.configure(ON, ClusterImage.EMPTY);
      service.begin(SERVING);
    }

    assertThat(events).isEmpty();
    assertThat(unwanted.status("A")).isEqualTo("idle");
    assertThat(disabled.status("A")).isEqualTo("disabled forbidden");
    assertThat(missing.status("A")).isNull();
    assertThat(stopped.status("A")).isEqualTo("disabled the broker is stopping");
  }

  @Test
  void aServiceThatDoesNotWorkIsAProblemOnlyWhileItIsWanted() {
    Map<String, Recorded> byCause =
        Map.of(
            "it has crashed", new Recorded(JARS, ""), "forbidden", new Recorded(JARS, "forbidden"));

    byCause.forEach(
        (cause, service) -> {
          service.begin(SERVING);
          service.configure(ON, ClusterImage.EMPTY);
          assertThat(service.problems(2))
              .map(Problem::statement)
              .containsExactly("The service of node 2 does not work: " + cause + ".");

          service.configure(Map.of(), ClusterImage.EMPTY);
          assertThat(service.problems(2)).isEmpty();
        });
  }

  @Test
  void aServiceRunsOnlyWhileItsClusterIsAPrimary() {
    var service = new Recorded(JARS, "");
    service.configure(ON, imageOf(Role.STANDBY));
    service.begin(SERVING);
    assertThat(events).isEmpty();

    service.configure(ON, imageOf(Role.PRIMARY));
    service.configure(ON, imageOf(Role.CLOSING));

    assertThat(events)
        .containsExactly("start", "wanted true", "suspend: this cluster is a standby");
    assertThat(service.status("A")).startsWith("disabled this cluster is a standby");
    assertThat(service.problems(2)).isEmpty();
  }

  private static ClusterImage imageOf(Role role) {
    StandbyState state = StandbyState.NONE.next(role, "holder", StandbyState.NONE.source());
    return ClusterImage.EMPTY.with(
        List.of(ImageEvents.config(ConfigResource.ALL_BROKERS, StandbyState.KEY, state.text())));
  }

  private final class Recorded extends Service<String> {
    Recorded(Path jars, String disabledReason) {
      super(new Description("it", "The service", "Nothing works.", false), jars, disabledReason);
    }

    @Override
    boolean isWanted(Map<String, String> configs, ClusterImage image) {
      return configs.containsKey("on");
    }

    @Override
    String statusOf(ServiceState state, String reason) {
      return (state.word() + " " + reason).strip();
    }

    @Override
    RunningService<String> start(Path directory, Context on) {
      events.add("start");
      return new RunningService<>() {
        @Override
        public void configure(boolean wanted, Map<String, String> configs, ClusterImage image) {
          events.add("wanted " + wanted);
        }

        @Override
        public void suspend(String reason) {
          events.add("suspend: " + reason);
        }

        @Override
        public String status(String listener) {
          return "running for " + listener;
        }

        @Override
        public RestartPolicy.Health health() {
          return RestartPolicy.Health.WELL.downBecause("it has crashed");
        }

        @Override
        public void stop() {
          events.add("stop");
        }
      };
    }
  }
}
