package barnabas.compat.harness;

import barnabas.harness.Certificates;
import barnabas.harness.JavaProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// A broker with ACLs, Barnabas or Apache Kafka depending on the run; both get the same settings.
/// It has a listener for each security protocol, named after the protocol. Scenarios use the
/// plaintext listener for setup and verification. Its anonymous user is the only super user.
public final class SecuredBroker {
  public static final List<String> SASL_LISTENERS = List.of("SASL_SSL", "SASL_PLAINTEXT");

  /// Before the name of one of [#SASL_LISTENERS], this names a listener of the same protocol whose
  /// sessions last [#BRIEF_SESSION_MS].
  public static final String BRIEF = "BRIEF_";

  public static final int BRIEF_SESSION_MS = 2000;

  /// That of `alice`, the one user of PLAIN.
  public static final String PLAIN_PASSWORD = "plain-secret";

  private static final String SETTINGS =
      """
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,\
      SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,BRIEF_SASL_SSL:SASL_SSL,BRIEF_SASL_PLAINTEXT:SASL_PLAINTEXT
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS
      ssl.keystore.type=PKCS12
      ssl.keystore.location=%s
      ssl.keystore.password=%s
      ssl.truststore.type=PEM
      ssl.truststore.location=%s
      ssl.client.auth=required
      ssl.principal.mapping.rules=RULE:^CN=(.*?),O=Compat$/$1/L,DEFAULT
      sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
      delegation.token.secret.key=key-of-the-tokens
      """;

  private static final String PASSWORDS =
      """
      plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="%s";
      scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
      scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
      """
          .formatted(PLAIN_PASSWORD);

  private static final String BRIEF_SESSIONS =
      """
      plain.connections.max.reauth.ms=%1$d
      scram-sha-256.connections.max.reauth.ms=%1$d
      """
          .formatted(BRIEF_SESSION_MS);

  private final Certificates certificates = new Certificates();
  private final Setup setup;
  private final Broker broker;
  private final Admin admin;

  /// Starts it with PLAIN and SCRAM. It ends with this JVM.
  public SecuredBroker() throws IOException, InterruptedException {
    this("", List.of());
  }

  /// @param saslSettings further lines for each of [#SASL_LISTENERS], without the listener's prefix
  public SecuredBroker(String saslSettings, List<String> javaOptions)
      throws IOException, InterruptedException {
    var listeners = new ArrayList<>(List.of("SSL"));
    var settings =
        new StringBuilder(
            SETTINGS.formatted(
                certificates.store("broker"),
                Certificates.STORE_PASSWORD,
                certificates.authority()));
    for (String listener : SASL_LISTENERS) {
      listeners.addAll(List.of(listener, BRIEF + listener));
      settings.append(prefixed(listener, PASSWORDS + saslSettings));
      settings.append(prefixed(BRIEF + listener, PASSWORDS + BRIEF_SESSIONS));
    }
    setup = Setup.of(listeners, settings.toString(), javaOptions);
    broker = Broker.startAnother(setup);
    JavaProcess.atTheEnd(broker::close);
    admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
  }

  private static String prefixed(String listener, String lines) {
    return lines.replaceAll(".+", "listener.name." + listener.toLowerCase(Locale.ROOT) + ".$0");
  }

  /// The broker as its super user sees it. The names that this makes begin with a user's.
  public ClusterView view(String user) {
    return new ClusterView(broker.address(), user);
  }

  public Certificates certificates() {
    return certificates;
  }

  public void killAndRestart() throws IOException, InterruptedException {
    broker.killAndRestart();
  }

  public Login login(String listener, String mechanism, String user, String secret) {
    String protocol = listener.replace(BRIEF, "");
    return new Login(
        setup.address(listener), protocol, mechanism, user, secret, certificates.authority());
  }

  /// Adds a user of both SCRAM mechanisms, and waits until that is in force.
  ///
  /// @param rights as for [#allow]
  public Login addUser(String user, String password, String rights) throws Exception {
    for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      var credential =
          new UserScramCredentialUpsertion(
              user, new ScramCredentialInfo(mechanism, 4096), password);
      admin.alterUserScramCredentials(List.of(credential)).all().get();
    }
    allow(user, rights);
    return login("SASL_SSL", "SCRAM-SHA-512", user, password);
  }

  /// Waits until all changes so far are in force: a broker applies them in their order.
  public void settle() throws Exception {
    allow("nobody", "GROUP settled-" + System.nanoTime() + " DESCRIBE");
  }

  /// Adds ACLs, and waits until they are in force.
  ///
  /// @param rights lines as `TOPIC orders READ WRITE`; a name that ends with `…` is a prefix
  public void allow(String user, String rights) throws Exception {
    var acls = new ArrayList<AclBinding>();
    for (String line : rights.lines().toList()) {
      List<String> words = List.of(line.split(" +"));
      String name = words.get(1);
      var resource =
          new ResourcePattern(
              ResourceType.valueOf(words.getFirst()),
              name.replace("…", ""),
              name.endsWith("…") ? PatternType.PREFIXED : PatternType.LITERAL);
      for (String operation : words.subList(2, words.size())) {
        var entry =
            new AccessControlEntry(
                "User:" + user, "*", AclOperation.valueOf(operation), AclPermissionType.ALLOW);
        acls.add(new AclBinding(resource, entry));
      }
    }
    admin.createAcls(acls).all().get();
    Scenarios.await(
        "the ACLs of " + user,
        () -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(acls));
  }
}
