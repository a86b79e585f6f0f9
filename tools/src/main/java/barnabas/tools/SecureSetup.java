package barnabas.tools;

import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.auth.SecurityProtocol;
import barnabas.security.pki.AuthorityFolder;
import barnabas.security.pki.CertificateRequest;
import barnabas.security.pki.KeyFiles;
import barnabas.sockets.HostRandomness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/// The files of a broker with TLS, logins and ACLs, beside its authority. What is there is kept, so
/// a set-up that was interrupted can be repeated, and the operator's changes stay.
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

  /// Makes the folder, which only its owner may enter and which git ignores.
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
    if (!Files.exists(passwordFile())) {
      KeyFiles.writeSecret(passwordFile(), Passwords.generate().reveal());
    }
    Secret password = Passwords.read(passwordFile());
    writeClients(address(place), password);
    var settings = new TreeMap<>(place);
    settings.putAll(trust());
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", authority.nodeFile(NODE).toString());
    settings.put("initial.users.file", writeInitialUser(password).toString());
    KeyFiles.writeSecret(serverFile(), PropertiesFile.lines(settings) + RULES);
  }

  /// Where clients reach a broker with these settings.
  static String address(Map<String, String> settings) {
    return settings
        .getOrDefault(ADVERTISED, "HOST:PORT")
        .replaceFirst(".*" + LISTENER + "([^,]*).*", "$1");
  }

  private void writeClients(String address, Secret password) throws IOException {
    var model = new TreeMap<>(trust());
    model.put(Connecting.SERVERS, address);
    model.put("security.protocol", SecurityProtocol.SASL_SSL.name());
    KeyFiles.writeSecret(adminFile(), ClientProperties.of(model, MECHANISM, ADMIN, password));
    KeyFiles.writeSecret(librdkafkaFile(), new ClientSnippets(this, address).librdkafka(password));
  }

  /// Salted, so that no character of a password needs quoting.
  private Path writeInitialUser(Secret password) throws IOException {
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
    return KeyFiles.writeSecret(file("initial-users"), lines.toString());
  }

  private Map<String, String> trust() {
    return Map.of(
        "ssl.truststore.type", "PEM", "ssl.truststore.location", authority.trustFile().toString());
  }

  private Path file(String name) {
    return authority.path().resolve(name);
  }
}
