package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.PrincipalRules;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigReview;
import barnabas.security.kerberos.LocalNames;
import barnabas.world.InvalidSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Fuzzes the parsers for properties files, single settings, JAAS lines and mapping rules. Each
/// must accept the text or reject it with a message. The target calls nothing that would open a
/// file or resolve a host named in the text.
final class ConfigurationTarget implements Target {
  private final ConfigCatalogue catalogue = ConfigCatalogue.load();
  private final ReflectiveParser settings =
      new ReflectiveParser(
          "barnabas.host.config.SettingsFile",
          "read",
          Path.class,
          ConfigCatalogue.class,
          List.class);
  private final ReflectiveParser jaas =
      new ReflectiveParser("barnabas.security.JaasLine", "parse", String.class, String.class);
  private final Path file;

  ConfigurationTarget() throws IOException {
    file = Files.createTempFile("barnabas-fuzz", ".properties");
    file.toFile().deleteOnExit();
  }

  @Override
  public List<byte[]> seeds() {
    return Stream.of(
            "# ä\r\nnode.id = 1\nlog.dirs: /a,\\\n  /\\u00e4\n",
            "log.retention.ms=1000",
            "log.cleanup.policy=compact,delete",
            "log.cleaner.min.cleanable.ratio=0.5",
            "listener.name.a.plain.connections.max.reauth.ms=1",
            "topic.rules.name.pattern=(?i)[a-z]{1,9}(-x|y)*",
            "topic.rules.partitions=1..12|24",
            "super.users=User:a;User:b",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\\\"\" /* b */ user_c='d';",
            "RULE:^CN=(.*?),O=(.*)$/$1@$2/L,DEFAULT",
            "RULE:[2:$1@$0](.*@R)s/@(.*)/$1/g/U,DEFAULT")
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    String text = new String(input, UTF_8);
    boolean understood =
        settings.understands(
            Set.of(StartRefused.class), Files.write(file, input), catalogue, new ArrayList<>());
    understood |= jaas.understands(Set.of(InvalidSetting.class), "sasl.jaas.config", text);
    understood |= applies(() -> PrincipalRules.parse(text), rules -> rules.principal("CN=a,O=b"));
    understood |= applies(() -> LocalNames.parse(text, "R"), rules -> rules.user("a/b@R"));
    // Known keys only: the search for a similar one would take nearly all the time.
    String[] pair = text.split("=", 2);
    understood |=
        pair.length == 2
            && catalogue.broker(pair[0]) != null
            && ConfigReview.of(catalogue, new TreeMap<>(Map.of(pair[0], pair[1])))
                .faults()
                .isEmpty();
    return understood;
  }

  /// Rules that startup has accepted must not throw during authentication.
  private static <R> boolean applies(Supplier<R> parser, Consumer<R> login) {
    R rules;
    try {
      rules = parser.get();
    } catch (IllegalArgumentException _) {
      return false;
    }
    login.accept(rules);
    return true;
  }
}
