package barnabas.security;

import barnabas.auth.ClientMechanism;
import barnabas.auth.ListenerSecurity.EnabledMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.auth.ScramServer;
import barnabas.auth.Secret;
import barnabas.auth.ServerMechanism;
import barnabas.security.LoginModule.Kind;
import barnabas.security.kerberos.Kerberos;
import barnabas.security.oauth.OAuth;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Creates the client or server side of one SASL mechanism from settings and the options of its
/// login module.
final class MechanismSettings {
  /// Kafka's default wherever a mechanism is named.
  static final String USUAL = "GSSAPI";

  private static final String JAAS = "sasl.jaas.config";
  private static final String USER_OPTION = "user_";

  private final String name;
  private final Kind kind;
  private final SecurityKeys keys;
  private final Map<String, String> options;

  /// @param key of the setting that names the mechanism
  /// @param sections of the JAAS file, the first of which counts if no key has a JAAS line
  MechanismSettings(String key, String name, SecurityKeys keys, List<String> sections) {
    this.name = name.toUpperCase(Locale.ROOT);
    this.kind = Kind.of(key, this.name);
    this.keys = keys.ofMechanism(name);
    this.options = options(sections);
  }

  /// Runs `make`, and adds the default mechanism to its error. A user who has set no mechanism
  /// would not understand an error about Kerberos.
  static <T> T namingDefault(String key, boolean isGiven, Supplier<T> make) {
    try {
      return make.get();
    } catch (IllegalArgumentException e) {
      throw isGiven
          ? e
          : new IllegalArgumentException(
              key + " is not set, which means " + USUAL + ": " + e.getMessage(), e);
    }
  }

  EnabledMechanism offer() {
    keys.requireKafkasClass("sasl.server.callback.handler.class");
    keys.requireKafkasClass("sasl.oauthbearer.jwt.validator.class");
    ServerMechanism server =
        switch (kind) {
          case PLAIN -> new PlainServer(passwords());
          case SCRAM -> new ScramServer(scram());
          case OAUTHBEARER -> OAuth.server(keys.values(), options);
          case GSSAPI -> Kerberos.server(keys.values(), options);
        };
    return new EnabledMechanism(server, Math.max(0, keys.number("connections.max.reauth.ms", 0)));
  }

  ClientMechanism client() {
    keys.requireKafkasClass("sasl.client.callback.handler.class");
    keys.requireKafkasClass("sasl.login.callback.handler.class");
    keys.requireKafkasClass("sasl.login.class");
    keys.requireKafkasClass("sasl.oauthbearer.jwt.retriever.class");
    boolean delegated = Boolean.parseBoolean(options.get("tokenauth"));
    return switch (kind) {
      case PLAIN -> new PlainClient(credential("username"), Secret.of(credential("password")));
      case SCRAM ->
          new ScramClient(
              scram(), credential("username"), Secret.of(credential("password")), delegated);
      case OAUTHBEARER -> OAuth.client(keys.values(), options);
      case GSSAPI -> Kerberos.client(keys.values(), options);
    };
  }

  /// Kafka ignores a broker's JAAS line that has no mechanism prefix. Here it is the last fallback,
  /// in a case where Kafka would not start.
  private Map<String, String> options(List<String> sections) {
    if (keys.isOwn(JAAS)) {
      return optionsOf(List.of(line(keys.prefix() + JAAS)), true);
    }
    List<LoginModule> ofFile = JaasFile.modules(sections);
    return optionsOf(ofFile.isEmpty() && keys.has(JAAS) ? List.of(line(JAAS)) : ofFile, false);
  }

  private LoginModule line(String key) {
    return JaasLine.parse(key, keys.text(key, ""));
  }

  /// @param own whether the modules were given for this mechanism alone
  private Map<String, String> optionsOf(List<LoginModule> modules, boolean own) {
    for (LoginModule module : modules) {
      if (own ? kind.takes(module.kind()) : kind == module.kind()) {
        return module.options();
      }
    }
    for (LoginModule module : modules) {
      if (own || module.kind() == null) {
        throw new IllegalArgumentException(
            "%s needs the login module %s, not %s".formatted(name, kind.className(), module));
      }
    }
    return Map.of();
  }

  /// librdkafka's keys `sasl.username` and `sasl.password` are accepted too.
  private String credential(String option) {
    String value = options.getOrDefault(option, keys.text("sasl." + option, ""));
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "authentication by %s needs a %s; set %s%s=%s required username=\"…\" password=\"…\";"
              .formatted(name, option, keys.prefix(), JAAS, kind.className()));
    }
    return value;
  }

  private Map<String, Secret> passwords() {
    Map<String, Secret> passwords = new HashMap<>();
    options.forEach(
        (option, value) -> {
          if (option.startsWith(USER_OPTION)) {
            passwords.put(option.substring(USER_OPTION.length()), Secret.of(value));
          }
        });
    return passwords;
  }

  private Scram scram() {
    return Objects.requireNonNull(Scram.named(name));
  }
}
