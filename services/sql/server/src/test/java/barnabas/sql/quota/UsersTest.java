package barnabas.sql.quota;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.QuotaAdmin;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UsersTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<QuotaAdmin.Quotas> quotas = new ArrayList<>();
  private boolean denied;

  @Test
  void aUserWaitsUntilAllBeyondTheBurstIsEarned() {
    set("alice", Quota.FETCH, 1_000);
    UserShare alice = users().of("User:alice");

    alice.charge(Quota.FETCH, 1_000);
    assertThat(alice.delay(Quota.FETCH)).isNull();
    alice.charge(Quota.FETCH, 20_000);
    nanos.addAndGet(Duration.ofSeconds(8).toNanos());

    assertThat(alice.delay(Quota.FETCH)).isEqualTo(delay(Quota.FETCH, 12));
    assertThat(alice.delay(Quota.PRODUCE)).isNull();
    nanos.addAndGet(Duration.ofSeconds(12).toNanos());
    assertThat(alice.delay(Quota.FETCH)).isNull();
  }

  @Test
  void theDefaultAppliesToEachUserWithoutAQuotaOfItsOwn() {
    set(null, Quota.PRODUCE, 100);
    set("alice", Quota.PRODUCE, 500);
    set("bob", Quota.PRODUCE, 1).put("client-id", "loader");
    set("carol", Quota.PRODUCE, 1);
    set("carol", Quota.PRODUCE, 250).put("client-id", null);
    Users users = users();

    Map.of("alice", 1, "bob", 9, "carol", 3, "dave", 9)
        .forEach(
            (name, seconds) -> {
              UserShare share = users.of("User:" + name);
              share.charge(Quota.PRODUCE, 1_000);
              assertThat(share.delay(Quota.PRODUCE))
                  .as(name)
                  .isEqualTo(delay(Quota.PRODUCE, seconds));
            });
  }

  @Test
  void aQuotaStaysWhileItCannotBeReadAndEndsWhenItIsDeleted() {
    set("alice", Quota.FETCH, 1);
    UserShare alice = users().of("User:alice");
    alice.charge(Quota.FETCH, 1_000);

    quotas.clear();
    denied = true;
    nanos.addAndGet(Users.REFRESH_NANOS);
    assertThat(alice.delay(Quota.FETCH)).isNotNull();

    denied = false;
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(alice.delay(Quota.FETCH)).isNull();
  }

  @Test
  void longWorkPausesAtTheRequestQuotaAndCanBeCancelledThere() {
    set("alice", Quota.REQUEST, 0.01);
    UserShare alice = users().of("User:alice");
    var ended = new CompletableFuture<RuntimeException>();
    Thread thread =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    alice.compute(UsersTest::evaluateForever);
                  } catch (CancellationException e) {
                    ended.complete(e);
                  }
                });

    while (thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    thread.interrupt();

    assertThat(ended.join()).hasMessageContaining("cancelled");
    assertThat(alice.delay(Quota.FETCH)).extracting("quota").isEqualTo(Quota.REQUEST);
  }

  private static boolean evaluateForever() {
    while (true) {
      Evaluation.current().reserve(0);
    }
  }

  private Users users() {
    return new Users(
        () ->
            denied
                ? CompletableFuture.failedFuture(SqlRefusal.forbidden("denied"))
                : CompletableFuture.completedFuture(quotas),
        nanos::get,
        2);
  }

  /// @return the entity
  private SortedMap<String, @Nullable String> set(@Nullable String user, Quota quota, double rate) {
    SortedMap<String, @Nullable String> entity = new TreeMap<>();
    entity.put("user", user);
    quotas.add(new QuotaAdmin.Quotas(entity, new TreeMap<>(Map.of(quota.key(), rate))));
    return entity;
  }

  private static UserShare.Delay delay(Quota quota, int seconds) {
    return new UserShare.Delay(quota, Duration.ofSeconds(seconds));
  }
}
