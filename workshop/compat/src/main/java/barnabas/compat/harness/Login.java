package barnabas.compat.harness;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The listener and credentials with which a client authenticates.
///
/// @param mechanism the SASL mechanism; empty for a client certificate
/// @param secret a password, or a file: with key and certificate, with a token, or a keytab
/// @param authority the certificate that the client trusts
public record Login(
    String address, String protocol, String mechanism, String user, String secret, Path authority) {
  private static final String SECURITY = "org.apache.kafka.common.security.";

  /// The properties of kafka-clients.
  public Map<String, String> properties() {
    var all = new HashMap<String, String>();
    all.put("bootstrap.servers", address);
    all.put("security.protocol", protocol);
    all.put("ssl.truststore.type", "PEM");
    all.put("ssl.truststore.location", authority.toString());
    if (!mechanism.isEmpty()) {
      all.put("sasl.mechanism", mechanism);
    }
    all.putAll(
        switch (mechanism) {
          case "" -> Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", secret);
          case "GSSAPI" ->
              Map.of(
                  "sasl.jaas.config",
                  Kdc.jaas(user, secret),
                  "sasl.kerberos.service.name",
                  "kafka");
          case "OAUTHBEARER" ->
              Map.of(
                  "sasl.jaas.config", SECURITY + "oauthbearer.OAuthBearerLoginModule required;",
                  "sasl.login.callback.handler.class",
                      SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler",
                  "sasl.oauthbearer.token.endpoint.url", "file:" + secret);
          case "PLAIN" -> password("plain.PlainLoginModule");
          default -> password("scram.ScramLoginModule");
        });
    return all;
  }

  private Map<String, String> password(String module) {
    return Map.of(
        "sasl.jaas.config",
        "%s%s required username=\"%s\" password=\"%s\";".formatted(SECURITY, module, user, secret));
  }
}
