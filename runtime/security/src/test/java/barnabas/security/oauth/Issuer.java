package barnabas.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.security.provider.Conversation;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// An OIDC provider on loopback.
final class Issuer implements AutoCloseable {
  static final ECKey FIRST = key("first");
  static final ECKey SECOND = key("second");

  final AtomicInteger keyReads = new AtomicInteger();

  /// Each as its credentials and its form.
  final List<String> tokenRequests = new CopyOnWriteArrayList<>();

  volatile int status = 200;
  volatile String keys = new JWKSet(FIRST).toString();
  volatile String grant =
      "{\"access_token\":\"%s\",\"expires_in\":600}".formatted(signed(FIRST, claims()));

  private final HttpServer http;

  Issuer() {
    try {
      http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    http.start();
  }

  /// For both ends.
  ///
  /// @param changes keys without `sasl.oauthbearer.`, and their values
  Map<String, String> settings(String... changes) {
    String url = "http://127.0.0.1:" + http.getAddress().getPort();
    Map<String, String> all = new HashMap<>();
    all.put("sasl.oauthbearer.jwks.endpoint.url", url + "/keys");
    all.put("sasl.oauthbearer.token.endpoint.url", url + "/token?key=hunter2");
    all.put("sasl.oauthbearer.expected.issuer", "us");
    all.put("sasl.oauthbearer.expected.audience", "queues, kafka");
    for (int i = 0; i < changes.length; i += 2) {
      all.put("sasl.oauthbearer." + changes[i], changes[i + 1]);
    }
    return all;
  }

  static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .subject("alice")
        .issuer("us")
        .audience("kafka")
        .expirationTime(inSeconds(600));
  }

  static Date inSeconds(long seconds) {
    return new Date(Conversation.NOW_MS + seconds * 1_000);
  }

  /// The header carries the key too, which must not be believed.
  static String signed(ECKey key, JWTClaimsSet.Builder claims) {
    try {
      var token =
          new SignedJWT(
              new JWSHeader.Builder(JWSAlgorithm.ES256)
                  .keyID(key.getKeyID())
                  .jwk(key.toPublicJWK())
                  .build(),
              claims.build());
      token.sign(new ECDSASigner(key));
      return token.serialize();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  static ECKey key(String id) {
    try {
      return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean forKeys = exchange.getRequestURI().getPath().equals("/keys");
      if (forKeys) {
        keyReads.incrementAndGet();
      } else {
        String basic =
            exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
        tokenRequests.add(
            new String(Base64.getDecoder().decode(basic), UTF_8)
                + " "
                + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      }
      exchange.getResponseHeaders().add("Location", "/elsewhere");
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write((forKeys ? keys : grant).getBytes(UTF_8));
    }
  }
}
