package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import barnabas.metadata.config.ConfigCatalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests the bound and advertised addresses for common compose files, on top of the settings of
/// this project's image.
class ListenersTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final String CONTROLLER = "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER";
  private final List<String> warnings = new ArrayList<>();

  /// Each listener as `NAME bound told`.
  private List<String> container(String... variables) throws StartRefused {
    Map<String, String> environment = new TreeMap<>();
    environment.put("KAFKA_ALLOW_INSECURE_PUBLIC_LISTENER", "true");
    for (String variable : variables) {
      int equals = variable.indexOf('=');
      environment.put(variable.substring(0, equals), variable.substring(equals + 1));
    }
    var image = new TreeMap<>(Map.of("host.name", "0.0.0.0", "advertised.host.name", "localhost"));
    image.putAll(
        GivenSettings.merged(CommandLine.parse(List.of()), environment, CATALOGUE).values());
    return listeners(image);
  }

  private List<String> plain(String... pairs) throws StartRefused {
    var given = new TreeMap<String, String>();
    for (String pair : pairs) {
      int equals = pair.indexOf('=');
      given.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    return listeners(given);
  }

  private List<String> listeners(TreeMap<String, String> given) throws StartRefused {
    return Listeners.of(given, CATALOGUE, warnings).stream()
        .map(each -> each.name() + " " + each.bind() + " " + each.advertised())
        .toList();
  }

  @Test
  void theImageAloneIsReachedFromItsHost() throws StartRefused {
    assertThat(container()).containsExactly("PLAINTEXT 0.0.0.0:9092 localhost:9092");
  }

  @Test
  void listenersFollowWhatClientsAreTold() throws StartRefused {
    assertThat(container("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:29092"))
        .containsExactly("PLAINTEXT 0.0.0.0:29092 kafka:29092");
    assertThat(
            container(
                "KAFKA_BROKER_ID=1",
                "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
                "KAFKA_ADVERTISED_LISTENERS="
                    + "PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092"))
        .containsExactly(
            "PLAINTEXT 0.0.0.0:29092 broker:29092", "PLAINTEXT_HOST 0.0.0.0:9092 localhost:9092");
    assertThat(
            container(
                CONTROLLER,
                "KAFKA_PROCESS_ROLES=broker,controller",
                "KAFKA_INTER_BROKER_LISTENER_NAME=BROKER",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "KAFKA_ADVERTISED_LISTENERS=BROKER://kafka:9094,CONTROLLER://kafka:9093"))
        .containsExactly("BROKER 0.0.0.0:9094 kafka:9094");
  }

  @Test
  void whatClientsAreToldFollowsTheListeners() throws StartRefused {
    assertThat(container(CONTROLLER, "KAFKA_LISTENERS=PLAINTEXT://:29092,CONTROLLER://:9093"))
        .containsExactly("PLAINTEXT :29092 localhost:29092");
    assertThat(
            container(
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                "KAFKA_LISTENERS=INSIDE://kafka:9093,OUTSIDE://0.0.0.0:19092"))
        .containsExactly("INSIDE kafka:9093 kafka:9093", "OUTSIDE 0.0.0.0:19092 localhost:19092");
  }

  @Test
  void bothTogetherAreTakenAsTheyAre() throws StartRefused {
    assertThat(
            container(
                CONTROLLER,
                "KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP="
                    + "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
                "KAFKA_LISTENERS="
                    + "CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092",
                "KAFKA_ADVERTISED_LISTENERS="
                    + "PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092"))
        .containsExactly("PLAINTEXT_HOST :9092 localhost:9092", "PLAINTEXT :19092 broker:19092");
    assertThat(
            container(
                "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://203.0.113.7:31092"))
        .containsExactly("PLAINTEXT 0.0.0.0:9092 203.0.113.7:31092");
    assertThat(
            container(
                CONTROLLER,
                "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093",
                "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092"))
        .containsExactly("PLAINTEXT :9092 localhost:9092");
  }

  @Test
  void theOlderKeysOfKafkaSayHostAndPort() throws StartRefused {
    assertThat(plain("port=24005")).containsExactly("PLAINTEXT 127.0.0.1:24005 127.0.0.1:24005");
    assertThat(plain("host.name=10.0.0.1", "advertised.host.name=kafka", "advertised.port=1"))
        .containsExactly("PLAINTEXT 10.0.0.1:9092 kafka:1");
    assertThat(plain("port=24005", "listeners=PLAINTEXT://127.0.0.1:1"))
        .containsExactly("PLAINTEXT 127.0.0.1:1 127.0.0.1:1");
    assertThat(container("KAFKA_ADVERTISED_HOST_NAME=192.168.99.100"))
        .containsExactly("PLAINTEXT 0.0.0.0:9092 192.168.99.100:9092");
  }

  @Test
  void aListenerThatFollowsIsOpenToOthersOnlyWhereThatIsAllowed() throws StartRefused {
    String advertised = "advertised.listeners=PLAINTEXT://kafka:9192";

    assertThat(plain(advertised, "allow.insecure.public.listener=true"))
        .containsExactly("PLAINTEXT 0.0.0.0:9192 kafka:9192");
    assertThat(plain("advertised.listeners=PLAINTEXT://localhost:9192"))
        .containsExactly("PLAINTEXT 127.0.0.1:9192 localhost:9192");
    assertThat(warnings).isEmpty();
    assertThat(plain(advertised)).containsExactly("PLAINTEXT 127.0.0.1:9192 kafka:9192");
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("kafka:9192", "only this machine reaches 127.0.0.1:9192");
  }

  @Test
  void twoListenersAtOnePortAreRefused() {
    StartRefused refused =
        catchThrowableOfType(
            StartRefused.class,
            () ->
                container(
                    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=IN:PLAINTEXT,OUT:PLAINTEXT",
                    "KAFKA_ADVERTISED_LISTENERS=IN://kafka:9092,OUT://localhost:9092"));

    assertThat(refused).hasMessage("advertised.listeners has port 9092 twice; each needs its own");
  }
}
