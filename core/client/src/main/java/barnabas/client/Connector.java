package barnabas.client;

import barnabas.auth.ClientExchange;
import barnabas.auth.ClientMechanism;
import barnabas.auth.SecurityProtocol;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Randomness;
import barnabas.world.Work;
import org.jspecify.annotations.Nullable;

/// How a client's connections are made.
///
/// @param network encrypts them if the protocol has TLS
/// @param credentials null exactly if the protocol has no SASL
public record Connector(
    SecurityProtocol protocol, Network network, @Nullable Credentials credentials) {

  public Connector {
    if (protocol.hasSasl() != (credentials != null)) {
      throw new IllegalArgumentException("credentials don't fit " + protocol);
    }
  }

  /// Without TLS and without a login.
  public static Connector plain(Network network) {
    return new Connector(SecurityProtocol.PLAINTEXT, network, null);
  }

  /// Who asks for TLS or a login must not go on without.
  void require(SecurityProtocol wanted) {
    if (wanted != protocol) {
      throw new IllegalArgumentException(
          "security.protocol is " + wanted + ", but the connector is " + protocol);
    }
  }

  /// What a client logs in with.
  ///
  /// @param randomness fit for nonces
  public record Credentials(ClientMechanism mechanism, Work work, Randomness randomness) {

    ClientExchange begin(Loop loop, String host) {
      return mechanism.begin(new ClientMechanism.Context(loop, work, randomness, host));
    }
  }
}
