package barnabas.tools.security;

import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import barnabas.security.pki.AuthorityFolder;
import barnabas.security.pki.CertificateRequest;
import barnabas.security.pki.KeyFiles;
import barnabas.sockets.HostRandomness;
import barnabas.tools.connection.ClientProperties;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Passwords;
import barnabas.tools.connection.PropertiesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes the configuration and credential files of a broker with TLS, SASL and ACLs, next to its
/// certificate authority. Existing files are kept, so an interrupted setup can be repeated and the
/// operator's changes survive.
record SecureSetup(AuthorityFolder authority) {

  static final String ADMIN = "admin";
  static final Scram MECHANISM = Scram.SHA_512;

  /// The name of this broker's key among the nodes'.
  static final String NODE = "broker";

  static final String LISTENER = "SASL_SSL://";
  static final String ADVERTISED = "advertised.listeners";

  private static final String RULES =
      """

      sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256
      # A user that is removed loses its connections within this time.
      connections.max.reauth.ms=3600000

      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin
      """;

  Path serverFile() {
    return file("server.properties");
  }

  Path adminFile() {
    return file("admin.properties");
  }

  Path librdkafkaFile() {
    return file("admin.librdkafka.conf");
  }

  Path passwordFile() {
    return file("admin.password");
  }

  /// The broker's settings are written last.
  boolean isComplete() {
    return Files.exists(serverFile());
  }

  /// Creates the directory, accessible only to its owner and ignored by git.
  void createFolder() throws IOException {
    Path folder = authority.path();
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.resolveSibling(""));
      Files.createDirectory(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      KeyFiles.writePublic(file(".gitignore"), "*\n");
    }
  }

  /// @param place the broker's listeners and `log.dirs`
  void create(CertificateRequest certificate, Map<String, String> place) throws IOException {
    createFolder();
    authority.establish();
    authority.issue(authority.nodeFile(NODE), certificate);
    if (!Files.exists(passwordFile()) && !Files.exists(adminFile())) {
      KeyFiles.writeSecret(passwordFile(), Passwords.generate().reveal());
    }
    var clients = new ClientSnippets(this, address(place));
    if (Files.exists(passwordFile())) {
      writeLogins(clients, Passwords.read(passwordFile()));
    }
    replaceLines(adminFile(), PropertiesFile.lines(javaPlace(clients.address())));
    replaceLines(librdkafkaFile(), clients.librdkafkaPlace());
    var settings = new TreeMap<>(place);
    settings.putAll(trust());
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", authority.nodeFile(NODE).toString());
    settings.put("connect.client.config", adminFile().toString());
    settings.put("sql.client.config", adminFile().toString());
    settings.put("iceberg.client.config", adminFile().toString());
    settings.put("initial.users.file", initialUsersFile().toString());
    KeyFiles.writeSecret(serverFile(), PropertiesFile.lines(settings) + RULES);
  }

  /// Where clients reach a broker with these settings.
  static String address(Map<String, String> settings) {
    return settings
        .getOrDefault(ADVERTISED, "HOST:PORT")
        .replaceFirst(".*" + LISTENER + "([^,]*).*", "$1");
  }

  /// An existing client file is kept, since it may hold the only copy of a newer password.
  private void writeLogins(ClientSnippets clients, Secret first) throws IOException {
    writeInitialUser(first);
    if (!Files.exists(librdkafkaFile())) {
      KeyFiles.writeSecret(librdkafkaFile(), clients.librdkafka(first));
    }
    if (!Files.exists(adminFile())) {
      Map<String, String> model = javaPlace(clients.address());
      KeyFiles.writeSecret(adminFile(), ClientProperties.of(model, MECHANISM, ADMIN, first));
    }
  }

  /// The settings with which a Java client locates and verifies the broker.
  private Map<String, String> javaPlace(String address) {
    var settings = new TreeMap<>(trust());
    settings.put(ConnectionOptions.SERVERS, address);
    settings.put("security.protocol", SecurityProtocol.SASL_SSL.name());
    return settings;
  }

  /// Replaces the line of each of these `KEY=VALUE` settings, if the file exists.
  private static void replaceLines(Path file, String lines) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    String text = Files.readString(file);
    for (String line : lines.lines().toList()) {
      String key = Pattern.quote(line.substring(0, line.indexOf('=')));
      text = text.replaceAll("(?m)^" + key + " *=.*", Matcher.quoteReplacement(line));
    }
    KeyFiles.writeSecret(file, text);
  }

  /// Salted, so that no character of a password needs quoting.
  private void writeInitialUser(Secret password) throws IOException {
    Base64.Encoder base64 = Base64.getEncoder();
    var lines = new StringBuilder();
    for (Scram scram : Scram.values()) {
      byte[] salt = Scram.salt(new HostRandomness());
      byte[] salted = scram.saltedPassword(password, salt, Scram.ITERATIONS_DEFAULT);
      lines.append(
          "%s=[name=%s,iterations=%s,salt=\"%s\",saltedpassword=\"%s\"]\n"
              .formatted(
                  scram.mechanism(),
                  ADMIN,
                  Scram.ITERATIONS_DEFAULT,
                  base64.encodeToString(salt),
                  base64.encodeToString(salted)));
    }
    KeyFiles.writeSecret(initialUsersFile(), lines.toString());
  }

  private Path initialUsersFile() {
    return file("initial-users");
  }

  private Map<String, String> trust() {
    return Map.of(
        "ssl.truststore.type", "PEM", "ssl.truststore.location", authority.trustFile().toString());
  }

  private Path file(String name) {
    return authority.path().resolve(name);
  }
}
