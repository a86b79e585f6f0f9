package barnabas.host.node;

import barnabas.auth.PasswordLogin;
import barnabas.host.config.HttpSetting;
import barnabas.host.config.ListenerSetting;
import barnabas.security.oauth.OAuth;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether the schema registry's port also serves the web console.
enum ConsoleMode {
  ON,
  READ_ONLY,
  OFF;

  private static final Logger LOG = LoggerFactory.getLogger(ConsoleMode.class);
  private static final String KEY = "console.mode";
  private static final String SIGN_ON = "console.oidc.client.id";
  private static final String OWN_CERTIFICATE_RULES =
      "listener\\.name\\.registry\\.ssl\\.(truststore|client\\.auth|principal).*";

  /// The console can do all that the Kafka protocol can. So it has to be asked for on a port that
  /// admits clients whom no Kafka listener admits.
  static ConsoleMode of(ChildSettings keys, ListenerSetting registry) throws IOException {
    if (ConsoleMode.class.getResource("/barnabas/console/WebConsole.class") == null) {
      return OFF;
    } else if (!keys.text(SIGN_ON).isEmpty() && !takesTokens(registry)) {
      LOG.error("the console is off: {} needs OAUTHBEARER on the first SASL listener", SIGN_ON);
      return OFF;
    } else if (!keys.text(KEY).isEmpty()) {
      return valueOf(keys.text(KEY).toUpperCase(Locale.ROOT).replace('-', '_'));
    }
    SortedMap<String, String> values = keys.values();
    boolean ownUsers =
        HttpSetting.hasOwnUsers(LazyRegistry.NAME, values)
            || values.keySet().stream().anyMatch(key -> key.matches(OWN_CERTIFICATE_RULES));
    if (ownUsers || isWiderThan(keys.settings().listeners(), registry)) {
      LOG.info(
          "the console is off, since the schema registry's port admits other clients than the Kafka listeners do; {}=on serves it there",
          KEY);
      return OFF;
    }
    return ON;
  }

  private static boolean takesTokens(ListenerSetting registry) {
    return registry.security() != null
        && registry.security().sessions().offers().getFirst().mechanism()
            instanceof PasswordLogin login
        && login.listener().offer(OAuth.NAME) != null;
  }

  private static boolean isWiderThan(List<ListenerSetting> kafka, ListenerSetting registry) {
    return !ListenerSetting.isLoopback(registry.bind().host())
        && kafka.stream().allMatch(each -> ListenerSetting.isLoopback(each.bind().host()));
  }
}
