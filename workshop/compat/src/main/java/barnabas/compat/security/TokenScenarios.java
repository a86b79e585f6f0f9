package barnabas.compat.security;

import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.equal;
import static barnabas.compat.harness.Scenarios.failsWith;

import barnabas.compat.harness.Login;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.SecuredBroker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.DelegationTokenOwnerMismatchException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

/// Uses delegation tokens with Kafka's Java client. Arguments are not used.
public final class TokenScenarios {
  private static final KafkaPrincipal ALICE = new KafkaPrincipal("User", "alice");
  private static final KafkaPrincipal BOB = new KafkaPrincipal("User", "bob");

  private final SecuredBroker broker = new SecuredBroker();
  private final Admin alice = admin(broker.addUser("alice", "a", "TOPIC alice-… CREATE DESCRIBE"));
  private final Admin bob = admin(broker.addUser("bob", "b", "TOPIC bob-… CREATE DESCRIBE"));

  public static void main(String[] args) throws Exception {
    var scenario = new TokenScenarios();
    var all = new Scenarios();
    all.add("a token has its owner's rights, and gets no further tokens", scenario::actsAsOwner);
    all.add("only owner and renewers renew and expire a token", scenario::renews);
    all.add("a token for another owner needs an ACL", scenario::forAnother);
    all.add("a client re-authenticates with its token", scenario::reauthenticates);
    all.add("a token outlasts a kill of the broker", scenario::restart);
    all.play("");
  }

  private TokenScenarios() throws Exception {}

  private void actsAsOwner() throws Exception {
    DelegationToken token = create(alice, new CreateDelegationTokenOptions());
    equal(token.tokenInfo().expiryTimestamp() - token.tokenInfo().issueTimestamp(), 86_400_000L);
    for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
      try (Admin worker = with(token, "SASL_SSL", mechanism)) {
        createTopic(worker, "alice-" + mechanism);
        failsWith(TopicAuthorizationException.class, () -> createTopic(worker, "bob-1"));
        failsWith(
            UnsupportedByAuthenticationException.class,
            () -> create(worker, new CreateDelegationTokenOptions()));
      }
    }
  }

  private void renews() throws Exception {
    DelegationToken own = create(alice, new CreateDelegationTokenOptions());
    DelegationToken shared =
        create(alice, new CreateDelegationTokenOptions().renewers(List.of(BOB)));
    equal(bob.describeDelegationToken().delegationTokens().get(), List.of(shared));
    failsWith(
        DelegationTokenOwnerMismatchException.class,
        () -> bob.renewDelegationToken(own.hmac()).expiryTimestamp().get());
    var hour = new RenewDelegationTokenOptions().renewTimePeriodMs(3_600_000);
    long expiryMs = bob.renewDelegationToken(shared.hmac(), hour).expiryTimestamp().get();
    equal((expiryMs - shared.tokenInfo().issueTimestamp()) / 60_000, 60L);
    bob.expireDelegationToken(shared.hmac()).expiryTimestamp().get();
    broker.settle();
    failsWith(
        DelegationTokenNotFoundException.class,
        () -> bob.renewDelegationToken(shared.hmac()).expiryTimestamp().get());
    try (Admin worker = with(shared, "SASL_SSL", "SCRAM-SHA-256")) {
      failsWith(SaslAuthenticationException.class, () -> worker.listTopics().names().get());
    }
  }

  private void forAnother() throws Exception {
    var forAlice = new CreateDelegationTokenOptions().owner(ALICE);
    failsWith(DelegationTokenAuthorizationException.class, () -> create(bob, forAlice));
    broker.allow("bob", "USER User:alice CREATE_TOKENS");
    DelegationToken token = create(bob, forAlice);
    equal(token.tokenInfo().tokenRequester(), BOB);
    try (Admin worker = with(token, "SASL_PLAINTEXT", "SCRAM-SHA-512")) {
      createTopic(worker, "alice-by-bob");
    }
  }

  private void reauthenticates() throws Exception {
    DelegationToken token = create(alice, new CreateDelegationTokenOptions());
    try (Admin worker = with(token, SecuredBroker.BRIEF + "SASL_SSL", "SCRAM-SHA-256")) {
      await(
          "a re-authentication",
          () -> {
            worker.listTopics().names().toCompletionStage().toCompletableFuture().join();
            return worker.metrics().values().stream()
                .filter(
                    each -> each.metricName().name().equals("successful-reauthentication-total"))
                .anyMatch(each -> (Double) each.metricValue() > 0);
          });
    }
  }

  private void restart() throws Exception {
    DelegationToken token = create(bob, new CreateDelegationTokenOptions());
    createTopic(bob, "bob-kept");
    broker.killAndRestart();
    try (Admin worker = with(token, "SASL_SSL", "SCRAM-SHA-256")) {
      equal(worker.listTopics().names().get(), Set.of("bob-kept"));
    }
  }

  private DelegationToken create(Admin user, CreateDelegationTokenOptions options)
      throws Exception {
    DelegationToken token = user.createDelegationToken(options).delegationToken().get();
    broker.settle();
    return token;
  }

  private Admin with(DelegationToken token, String listener, String mechanism) {
    Login login =
        broker.login(listener, mechanism, token.tokenInfo().tokenId(), token.hmacAsBase64String());
    Map<String, Object> settings = new HashMap<>(login.properties());
    settings.computeIfPresent(
        "sasl.jaas.config", (_, line) -> line.toString().replace(";", " tokenauth=true;"));
    return Admin.create(settings);
  }

  private static Admin admin(Login login) {
    return Admin.create(new HashMap<String, Object>(login.properties()));
  }

  private static void createTopic(Admin admin, String name) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
  }
}
