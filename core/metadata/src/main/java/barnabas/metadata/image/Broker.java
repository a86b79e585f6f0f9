package barnabas.metadata.image;

import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A broker's latest registration.
///
/// @param epoch grows with every registration of any broker
/// @param incarnationId a random id that the process chose at startup
/// @param rack null if it has none
/// @param directories the ids of its log directories
/// @param absent its earlier log directories that are missing, together with their logs
/// @param interBrokerListener the listener for other brokers; null if it accepts none
/// @param features the feature levels that its release supports
/// @param settings those keys of its static configuration that every controller needs
public record Broker(
    int id,
    long epoch,
    Uuid incarnationId,
    List<Endpoint> endpoints,
    @Nullable String rack,
    List<Uuid> directories,
    List<AbsentDirectory> absent,
    @Nullable String interBrokerListener,
    List<Features.Feature> features,
    SortedMap<String, String> settings,
    State state) {

  public Broker {
    endpoints = List.copyOf(endpoints);
    directories = List.copyOf(directories);
    absent = List.copyOf(absent);
    features = List.copyOf(features);
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// Whether it may neither lead nor be in an ISR.
  public boolean fenced() {
    return state != State.ACTIVE;
  }

  /// The endpoint for other brokers, or null.
  public @Nullable Endpoint interBrokerEndpoint() {
    return interBrokerListener == null ? null : endpoint(interBrokerListener);
  }

  Broker withState(State next) {
    return new Broker(
        id,
        epoch,
        incarnationId,
        endpoints,
        rack,
        directories,
        absent,
        interBrokerListener,
        features,
        settings,
        next);
  }

  /// The endpoint for the clients of that listener, or null.
  public @Nullable Endpoint endpoint(String listener) {
    for (Endpoint endpoint : endpoints) {
      if (endpoint.listener().equals(listener)) {
        return endpoint;
      }
    }
    return null;
  }

  /// The controller's view of the registered process.
  public enum State {
    /// It serves.
    ACTIVE(0),
    /// It is dead, silent or unhealthy. Heartbeats make it active again.
    FENCED(1),
    /// It has shut down. Only a new registration ends this.
    STOPPED(2);

    private final byte code;

    State(int code) {
      this.code = (byte) code;
    }

    public byte code() {
      return code;
    }

    static State of(byte code) {
      for (State state : values()) {
        if (state.code == code) {
          return state;
        }
      }
      throw new IllegalStateException("a broker in state " + code);
    }
  }

  /// A log directory that is not there any more.
  ///
  /// @param incarnationId the last process that had it
  public record AbsentDirectory(Uuid id, Uuid incarnationId) {}

  /// An advertised address.
  ///
  /// @param listener the listener's name, such as `PLAINTEXT`
  /// @param securityProtocol 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
  public record Endpoint(String listener, String host, int port, short securityProtocol) {
    public Network.Address address() {
      return new Network.Address(host, port);
    }
  }
}
