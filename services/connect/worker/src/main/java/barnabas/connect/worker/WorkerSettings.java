package barnabas.connect.worker;

import barnabas.connect.ConnectorDefaults;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.connect.json.JsonConverter;

/// Builds the worker's settings: our defaults, overridden by the broker's settings, overridden by
/// the values that this process requires.
final class WorkerSettings {
  private static final String GROUP = "barnabas-connect";
  private static final String HTTPS = "listeners.https.";
  private static final String TRUST = "ssl.truststore.";
  private static final String KEYS = "ssl.keystore.";
  private static final String KEY_PASSWORD = "ssl.key.password";

  /// The file has only public certificates, but its format wants a password.
  private static final String TRUST_PASSWORD = "public";

  private WorkerSettings() {}

  /// @param folders by the text of their plugins
  /// @param builtIn the folder with the plugins that come with Barnabas
  static Map<String, String> of(
      Map<String, String> given, Map<String, String> folders, String builtIn, Path directory)
      throws IOException, GeneralSecurityException {
    Map<String, String> settings = defaults(given.getOrDefault("group.id", GROUP));
    boolean declared = !given.containsKey("plugin.path") && !Discovery.needsAScan(folders);
    settings.put("plugin.discovery", declared ? "service_load" : "hybrid_warn");
    settings.putAll(given);
    for (String converter : List.of("key.converter", "value.converter")) {
      settings.replace(
          converter, JsonConverter.class.getName(), ExactJsonConverter.class.getName());
    }
    // The broker listens, and passes requests on.
    settings.keySet().removeIf(key -> key.startsWith("admin.listeners"));
    settings.put("listeners", "http://127.0.0.1:0");
    addTo(settings, "plugin.path", folders.values());
    addTo(settings, "plugin.path", List.of(builtIn));
    addTo(settings, "rest.extension.classes", List.of(Extension.class.getName()));
    addTo(settings, "config.providers", List.of("file", "directory", "env"));
    settings.replaceAll(
        (key, value) -> key.startsWith("config.providers.") ? Providers.inPlaceOf(value) : value);
    trustOtherBrokers(settings, directory);
    return settings;
  }

  private static Map<String, String> defaults(String group) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("group.id", group);
    Map.of("config", "-configs", "offset", "-offsets", "status", "-status")
        .forEach(
            (kind, end) -> {
              settings.put(kind + ".storage.topic", group + end);
              settings.put(kind + ".storage.replication.factor", "-1");
            });
    settings.put("key.converter", ExactJsonConverter.class.getName());
    settings.put("value.converter", ExactJsonConverter.class.getName());
    settings.put("key.converter." + ConnectorDefaults.REPLACE_NULL, "false");
    settings.put("value.converter." + ConnectorDefaults.REPLACE_NULL, "false");
    settings.put("exactly.once.source.support", "enabled");
    settings.put("consumer.isolation.level", "read_committed");
    // Kafka's 60 s, 45 s and 5 min would be the delay of the lag, and the pause after a crash.
    settings.put("offset.flush.interval.ms", "5000");
    settings.put("consumer.session.timeout.ms", "10000");
    settings.put("scheduled.rebalance.max.delay.ms", "0");
    // A worker can't start while a transaction of a killed one is open in Connect's topics.
    settings.put("transaction.timeout.ms", "15000");
    settings.put("producer.transaction.timeout.ms", "15000");
    // As much as the producer's buffer holds, so that the topic's own limit decides.
    settings.put("producer.max.request.size", "33554432");
    settings.put("heartbeat.interval.ms", "1000");
    settings.put("metrics.sample.window.ms", "5000");
    settings.put("config.providers.file.class", Providers.InFile.class.getName());
    settings.put("config.providers.directory.class", Providers.InDirectory.class.getName());
    settings.put("config.providers.env.class", Providers.InVariable.class.getName());
    return settings;
  }

  private static void addTo(Map<String, String> settings, String key, Collection<String> more) {
    Set<String> all = new LinkedHashSet<>();
    Stream.of(settings.getOrDefault(key, "").split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .forEach(all::add);
    all.addAll(more);
    if (!all.isEmpty()) {
      settings.put(key, String.join(",", all));
    }
  }

  /// A worker forwards changes to the leader's broker. Its HTTP client can't read PEM, and takes no
  /// `ssl.` key of the Kafka clients once it has one of its own.
  private static void trustOtherBrokers(Map<String, String> settings, Path directory)
      throws IOException, GeneralSecurityException {
    settings.keySet().removeIf(key -> key.startsWith(HTTPS));
    settings.put(HTTPS + "ssl.client.auth", "none");
    presentCertificate(settings, directory);
    if (!"PEM".equalsIgnoreCase(settings.get(TRUST + "type"))) {
      Stream.of("type", "location", "password")
          .filter(key -> settings.containsKey(TRUST + key))
          .forEach(key -> settings.put(HTTPS + TRUST + key, settings.get(TRUST + key)));
      return;
    }
    String location = settings.get(TRUST + "location");
    byte[] pem =
        location == null
            ? settings.getOrDefault(TRUST + "certificates", "").getBytes(StandardCharsets.UTF_8)
            : Files.readAllBytes(Path.of(location));
    Path file = directory.resolve("trust.p12");
    writeTrustStore(pem, file);
    settings.put(HTTPS + TRUST + "type", "PKCS12");
    settings.put(HTTPS + TRUST + "location", file.toString());
    settings.put(HTTPS + TRUST + "password", TRUST_PASSWORD);
  }

  /// The leader's broker may require a client certificate. The worker has that of its Kafka
  /// clients.
  private static void presentCertificate(Map<String, String> settings, Path directory)
      throws IOException, GeneralSecurityException {
    if (!"PEM".equalsIgnoreCase(settings.get(KEYS + "type"))) {
      Stream.of(KEYS + "type", KEYS + "location", KEYS + "password", KEY_PASSWORD)
          .filter(key -> settings.containsKey(key) && settings.containsKey(KEYS + "location"))
          .forEach(key -> settings.put(HTTPS + key, settings.get(key)));
      return;
    }
    Map<String, String> given = new TreeMap<>(settings);
    given.keySet().removeIf(key -> !key.matches("ssl\\.key.*|config\\.providers.*"));
    var config = new AbstractConfig(new ConfigDef().withClientSslSupport(), given, false);
    Password old = config.getPassword(KEY_PASSWORD);
    String password = UUID.randomUUID().toString();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (var engines = new DefaultSslEngineFactory()) {
      engines.configure(config.values());
      KeyStore pem = engines.keystore();
      if (pem == null) {
        return;
      }
      for (String alias : Collections.list(pem.aliases())) {
        Key key = pem.getKey(alias, old == null ? null : old.value().toCharArray());
        store.setKeyEntry(alias, key, password.toCharArray(), pem.getCertificateChain(alias));
      }
    }
    Path file = directory.resolve("key.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password.toCharArray());
    }
    settings.put(HTTPS + KEYS + "type", "PKCS12");
    settings.put(HTTPS + KEYS + "location", file.toString());
    settings.put(HTTPS + KEYS + "password", password);
  }

  private static void writeTrustStore(byte[] pem, Path file)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (Certificate certificate :
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem))) {
      store.setCertificateEntry("authority-" + store.size(), certificate);
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, TRUST_PASSWORD.toCharArray());
    }
  }
}
