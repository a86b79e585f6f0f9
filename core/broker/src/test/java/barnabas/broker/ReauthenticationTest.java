package barnabas.broker;

import static barnabas.broker.SaslNodes.ALICE;
import static barnabas.broker.SaslNodes.BOB;
import static barnabas.broker.SaslNodes.PENCIL;
import static barnabas.broker.SaslNodes.assertServed;
import static barnabas.broker.SaslNodes.handshake;
import static barnabas.broker.SaslNodes.token;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.Principal;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.MetadataRequest;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests sessions with a limited lifetime and re-authentication (KIP-368).
class ReauthenticationTest {
  private final SaslNodes broker = new SaslNodes(1, 5_000, Map.of());
  private final Caller caller = broker.caller();

  @Test
  void aClientMayLogInAgainBeforeOrAfterTheEnd() {
    for (int pauseMs : List.of(0, 4_000, 4_000, 20_000)) {
      broker.world.runFor(pauseMs);

      assertThat(broker.logIn(caller, ALICE).sessionLifetimeMs()).isEqualTo(5_000);

      assertServed(caller);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingIsServedAfterTheEndNotEvenBehindAHandshake(boolean begun) {
    broker.logIn(caller, ALICE);
    if (begun) {
      caller.call(handshake(ALICE.name()), SaslHandshakeResponse.class);
    }
    broker.world.runFor(5_000);

    caller.send(MetadataRequest.DEFAULT, 12);

    broker.assertShutOut(caller);
  }

  @Test
  void requestsAroundARenewalAreAnsweredInOrderAndNoLongPollDelaysIt() {
    broker.nodes.createTopic("t", 1);
    broker.logIn(caller, new PlainClient("alice", PENCIL));

    int first = caller.send(OneNode.fetch("t", 0, 0).withMaxWaitMs(60_000), 12);
    broker.world.runFor(100);
    caller.send(handshake("PLAIN"), 1);
    caller.send(ApiVersionsRequest.DEFAULT, 2);
    caller.send(token("\0alice\0pencil"), 2);
    caller.send(ApiVersionsRequest.DEFAULT, 2);

    caller.await(ApiKey.FETCH, 12, first);
    caller.await(ApiKey.SASL_HANDSHAKE, 1, first + 1);
    caller.await(ApiKey.API_VERSIONS, 2, first + 2);
    var renewed = (SaslAuthenticateResponse) caller.await(ApiKey.SASL_AUTHENTICATE, 2, first + 3);
    caller.await(ApiKey.API_VERSIONS, 2, first + 4);
    assertThat(renewed.sessionLifetimeMs()).isEqualTo(5_000);
  }

  @Test
  void neitherUserNorMechanismCanChange() {
    for (ClientMechanism other : List.of(BOB, new PlainClient("alice", PENCIL))) {
      Caller changing = broker.caller();
      broker.logIn(changing, ALICE);

      assertThat(broker.logIn(changing, other).errorMessage()).startsWith("Cannot change");

      broker.assertShutOut(changing);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1000", "5000, 1000", "300, 300"})
  void aLoginEndsWithItsCredentialAtTheLatest(long reauthMs, long lifetimeMs) {
    var node = new SaslNodes(1, reauthMs, Map.of(), new ShortLived("SHORT"));
    Caller guest = node.caller();
    guest.call(handshake("SHORT"), SaslHandshakeResponse.class);

    var answer = guest.call(token(""), SaslAuthenticateResponse.class);
    node.world.runFor(lifetimeMs);
    guest.send(MetadataRequest.DEFAULT, 12);

    assertThat(answer.sessionLifetimeMs()).isEqualTo(lifetimeMs);
    node.assertShutOut(guest);
  }

  /// Takes every token, for one second.
  private record ShortLived(String name) implements ServerMechanism {
    @Override
    public ServerExchange begin(Context context) {
      return (token, then) ->
          then.accept(
              new ServerExchange.Accepted(
                  Principal.user("guest"), token, context.loop().wallMs() + 1_000));
    }
  }
}
