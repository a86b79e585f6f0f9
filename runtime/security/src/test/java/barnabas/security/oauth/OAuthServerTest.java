package barnabas.security.oauth;

import static barnabas.security.oauth.Issuer.FIRST;
import static barnabas.security.oauth.Issuer.SECOND;
import static barnabas.security.oauth.Issuer.claims;
import static barnabas.security.oauth.Issuer.inSeconds;
import static barnabas.security.oauth.Issuer.signed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.auth.Principal;
import barnabas.auth.Secret;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Step;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.auth.ServerMechanism;
import barnabas.security.provider.Conversation;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OAuthServerTest {
  @AutoClose private final Issuer issuer = new Issuer();
  private final Conversation loop = new Conversation();
  private ServerMechanism server = server();

  @Test
  void aTokenGivesItsPrincipalUntilItExpires() {
    server = server("sub.claim.name", "email");
    assertThat(issuer.keyReads).hasValue(0);

    var first = (Accepted) show(signed(FIRST, claims().claim("email", "ä@b")));
    var skewed =
        (Accepted)
            show(
                signed(
                    FIRST,
                    claims()
                        .claim("email", "b")
                        .expirationTime(inSeconds(-29))
                        .notBeforeTime(inSeconds(30))));

    assertThat(first.principal()).isEqualTo(Principal.user("ä@b"));
    assertThat(first.expiresAtMs()).isEqualTo(inSeconds(600).getTime());
    assertThat(skewed.expiresAtMs()).isEqualTo(inSeconds(1).getTime());
    assertThat(issuer.keyReads).hasValue(1);
  }

  @Test
  void groupsComeOnlyFromTheNamedClaim() {
    assertThat(groups("groups", "a")).isEmpty();

    server = server("groups.claim.name", "access.my.app.roles");

    assertThat(groups("groups", "a")).isEmpty();
    assertThat(groups("access.my.app.roles", "a, b")).containsExactly("a, b");
    assertThat(groups("access", Map.of("my.app", Map.of("roles", List.of("b", "a", "b")))))
        .containsExactly("a", "b");
  }

  @Test
  void aTokenGivesAllItsGroupsOrIsRefused() {
    server = server("groups.claim.name", "g");
    List<String> many = IntStream.range(0, 201).mapToObj(Integer::toString).toList();

    assertThat(groups("g", many.subList(0, 200))).hasSize(200);
    for (Object bad : List.of(many, "ä".repeat(4_001), List.of("a", 1), "a\nb", Map.of())) {
      assertRefused(signed(FIRST, claims().claim("g", bad)), "claim 'g'");
    }
    assertRefused(
        signed(FIRST, claims().claim("_claim_names", Map.of("g", "s"))), "another source");
  }

  @Test
  void theOperatorHearsWhichClaimIsWrong() {
    assertRefused(signed(FIRST, claims().issuer("us/")), "issuer is us/, but");
    assertRefused(signed(FIRST, claims().issuer(null)), "issuer is missing");
    assertRefused(signed(FIRST, claims().audience("mail")), "audience is [mail], but");
    assertRefused(signed(FIRST, claims().claim("aud", null)), "audience is []");
    assertRefused(signed(FIRST, claims().subject(" ")), "claim 'sub'");
    assertRefused(signed(FIRST, claims().expirationTime(null)), "would never expire");
    assertRefused(signed(FIRST, claims().expirationTime(inSeconds(-30))), "expired at");
    assertRefused(signed(FIRST, claims().notBeforeTime(inSeconds(31))), "not valid before");
    assertRefused(signed(FIRST, claims().claim("iat", "today")), "has the wrong type");
  }

  @Test
  void onlyTheProvidersSignatureCounts() throws JOSEException {
    var byPublicKey = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims().build());
    byPublicKey.sign(new MACSigner(FIRST.toECPublicKey().getEncoded()));

    assertRefused(new PlainJWT(claims().build()).serialize(), "not a signed JWT");
    assertRefused(byPublicKey.serialize(), "but HS256");
    assertRefused(signed(SECOND, claims()), "has no ES256 key 'second'");
    assertRefused(signed(Issuer.key("first"), claims()), "signature is not");
    assertRefused(
        signed(FIRST, claims()).replaceFirst("[^.]+$", "A".repeat(86)), "signature is not");
  }

  @Test
  @SuppressWarnings("deprecation")
  void aShortRsaKeyCountsForNothing() throws JOSEException {
    RSAKey weak = new RSAKeyGenerator(1024, true).generate();
    issuer.keys = new JWKSet(weak).toString();
    var token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims().build());
    token.sign(new RSASSASigner(weak, true));

    assertRefused(token.serialize(), "fewer than 2048 bits");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "n,a=alice,|host=b|auth=bearer %s|trace=a b||; true",
        "n,a=root,|auth=Bearer %s||; false",
        "n,,|auth=Bearer %s|; false",
        "n,,|auth=Basic %s||; false",
        "n,,|auth=Bearer %s|auth=Bearer x||; false",
        "p=tls-unique,,|auth=Bearer %s||; false",
        "||; false"
      })
  void theMessageFollowsRfc7628(String form, boolean accepted) {
    byte[] message = form.replace('|', '\1').formatted(signed(FIRST, claims())).getBytes(UTF_8);

    assertThat(loop.ask(server, message)).isInstanceOf(accepted ? Accepted.class : Refused.class);
  }

  @Test
  void tokensOfANewKeyWaitForOneReadThatKeepsItsDistance() {
    server = OAuth.server(issuer.settings(), Map.of(), 200);
    byte[] message = BearerMessage.encode(Secret.of(signed(SECOND, claims())), "");
    long beganNanos = System.nanoTime();
    show(signed(FIRST, claims()));

    issuer.keys = new JWKSet(SECOND).toString();
    List<Step> steps = new ArrayList<>();
    IntStream.range(0, 20).forEach(_ -> server.begin(loop).evaluate(message, steps::add));
    while (steps.size() < 20) {
      loop.turn();
    }

    assertThat(steps).hasOnlyElementsOfType(Accepted.class);
    assertThat((long) issuer.keyReads.get())
        .isBetween(2L, 1 + (System.nanoTime() - beganNanos) / 200_000_000);
  }

  @Test
  void aWithdrawnKeyEndsWithTheNextRefresh() {
    server = server("jwks.endpoint.refresh.ms", "0");
    assertThat(show(signed(FIRST, claims()))).isInstanceOf(Accepted.class);

    issuer.keys = new JWKSet().toString();

    assertRefused(signed(FIRST, claims()), "has no ES256 key 'first'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          P-256 | BP-256           | has no ES256 key 'odd'
          "x"   | "z"              | key 'odd' can't be read
          {     | {"x5c":["AAAA"], | key 'odd' can't be read
          """)
  void aKeyThatCannotBeReadTakesNoOtherWithIt(String part, String replacement, String reason) {
    server = server("jwks.endpoint.refresh.ms", "0");
    show(signed(FIRST, claims()));
    ECKey odd = Issuer.key("odd");

    issuer.keys =
        "{\"keys\":[%s,%s]}"
            .formatted(
                odd.toPublicJWK().toString().replace(part, replacement), SECOND.toPublicJWK());

    assertRefused(signed(FIRST, claims()), "has no ES256 key 'first'");
    assertRefused(signed(odd, claims()), reason);
    assertThat(show(signed(SECOND, claims()))).isInstanceOf(Accepted.class);
  }

  @ParameterizedTest
  @CsvSource({"unknown", "oct"})
  void aKeyIsWithdrawnAlsoIfOnlyKeysOfOtherTypesRemain(String type) {
    server = server("jwks.endpoint.refresh.ms", "0");
    show(signed(FIRST, claims()));

    issuer.keys = "{\"keys\":[{\"kty\":\"%s\",\"k\":\"AAAA\"}]}".formatted(type);

    assertRefused(signed(FIRST, claims()), "has no ES256 key 'first'");
  }

  @Test
  void aTokenMayNameACertificateThatTheProviderDoesNotPublish() throws JOSEException {
    var header =
        new JWSHeader.Builder(JWSAlgorithm.ES256)
            .keyID(FIRST.getKeyID())
            .x509CertSHA256Thumbprint(Base64URL.encode(new byte[32]));
    var token = new SignedJWT(header.build(), claims().build());
    token.sign(new ECDSASigner(FIRST));

    assertThat(show(token.serialize())).isInstanceOf(Accepted.class);
  }

  @ParameterizedTest
  @CsvSource({
    "503, x, 1, status 503",
    "302, x, 1, status 302",
    "200, null, 1, not a JSON Web Key Set",
    "200, {}, 1, not a JSON Web Key Set",
    "200, {\"keys\":[{\"kty\":\"EC\"}]}, 1, not a JSON Web Key Set",
    "200, x, 1100000, more than"
  })
  void duringAnOutageKnownKeysStayAndOthersAreToTryAgain(
      int status, String body, int times, String reason) {
    server = server("jwks.endpoint.refresh.ms", "0");
    show(signed(FIRST, claims()));

    issuer.status = status;
    issuer.keys = body.repeat(times);
    Step known = show(signed(FIRST, claims()));
    var unknown = (Unavailable) show(signed(SECOND, claims()));
    issuer.status = 200;
    issuer.keys = new JWKSet(SECOND).toString();

    assertThat(known).isInstanceOf(Accepted.class);
    assertThat(unknown.reason()).contains(reason);
    assertThat(show(signed(SECOND, claims()))).isInstanceOf(Accepted.class);
  }

  @Test
  void aSilentProviderIsGivenUp() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var settings =
          issuer.settings("jwks.endpoint.url", "http://127.0.0.1:" + silent.getLocalPort());
      settings.put("sasl.login.read.timeout.ms", "20");
      server = OAuth.server(settings, Map.of());

      assertThat(((Unavailable) show(signed(FIRST, claims()))).reason()).contains("timed out");
    }
  }

  @Test
  void aFileOfKeysIsFollowed(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("our keys.json"), issuer.keys);
    server = server("jwks.endpoint.url", file.toUri().toString());

    Files.writeString(file, new JWKSet(SECOND).toString());

    assertRefused(signed(FIRST, claims()), "has no ES256 key 'first'");
    assertThat(show(signed(SECOND, claims()))).isInstanceOf(Accepted.class);
  }

  @Test
  void issuerAndAudienceAreLeftUncheckedOnlyOnRequest() {
    server =
        server(
            "expected.issuer",
            "",
            "allow.unverified.issuer",
            "true",
            "expected.audience",
            "",
            "allow.unverified.audience",
            "true");

    assertThat(show(signed(FIRST, claims().issuer("x").audience("y"))))
        .isInstanceOf(Accepted.class);
  }

  @ParameterizedTest
  @CsvSource({
    "expected.issuer, ''",
    "expected.audience, ','",
    "clock.skew.seconds, -1",
    "jwks.endpoint.url, ''",
    "jwks.endpoint.url, ldap://127.0.0.1/x",
    "jwks.endpoint.url, https://me:hunter2@127.0.0.1/",
    "jwks.endpoint.url, file:/no/such/keys.json"
  })
  void aWrongSettingIsRefusedByName(String key, String value) {
    assertThatThrownBy(() -> server(key, value))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("sasl.oauthbearer." + key)
        .hasMessageNotContaining("hunter2");
  }

  private ServerMechanism server(String... changes) {
    return OAuth.server(issuer.settings(changes), Map.of(), 0);
  }

  private Step show(String token) {
    return loop.ask(server, BearerMessage.encode(Secret.of(token), ""));
  }

  private void assertRefused(String token, String reason) {
    var refused = (Refused) show(token);
    assertThat(refused.reason()).contains(reason).doesNotContain(token.split("\\."));
    assertThat(refused.clientMessage()).isEqualTo("{\"status\":\"invalid_token\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"key_ops\":[\"encrypt\"] | false",
        "\"key_ops\":[] | false",
        "\"use\":\"enc\" | false",
        "\"key_ops\":[\"verify\"] | true",
        "\"use\":\"sig\" | true"
      })
  void onlyAKeyForSignaturesVerifiesTokens(String purpose, boolean verifies) throws Exception {
    String key = FIRST.toPublicJWK().toJSONString().replaceFirst("\\{", "{" + purpose + ",");
    var keys = new SigningKeys(JWKSet.parse("{\"keys\":[" + key + "]}"), Map.of());

    String fault = keys.fault(SignedJWT.parse(signed(FIRST, claims())));

    assertThat(fault).isEqualTo(verifies ? null : "the provider has no ES256 key 'first'");
  }

  private List<String> groups(String claim, Object value) {
    return ((Accepted) show(signed(FIRST, claims().claim(claim, value)))).identity().groups();
  }
}
