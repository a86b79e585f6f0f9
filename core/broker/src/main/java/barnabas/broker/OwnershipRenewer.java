package barnabas.broker;

import static java.util.Objects.requireNonNull;

import barnabas.broker.shard.Shard;
import barnabas.metadata.command.SetOwnership;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Ownership;
import barnabas.replica.remote.OwnerTokens;
import barnabas.replica.schema.OwnerDetails;
import barnabas.world.Outcome;
import barnabas.world.Randomness;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims a store for the cluster, and renews that claim every few seconds (ADR 43). A renewal
/// announces a token in the metadata, stores it, lists the tokens, and commits the result. Owned by
/// the first shard's loop.
///
/// The broker that has run longest renews. The others step in one by one when it does not.
final class OwnershipRenewer {
  private static final Logger LOG = LoggerFactory.getLogger(OwnershipRenewer.class);
  private static final int TIMEOUT_MS = 5_000;
  private static final int ADDRESSES_MAX = 100;
  private static final long TICK_MS = 250;

  /// A change is followed by a token within this time, so that a disk from before it is outdated.
  private static final long INTERVAL_MS_MIN = 1_000;

  private final NodeContext node;
  private final Shard shard;
  private final Ownership.Store store;
  private final RemoteStorage storage;
  private final Consumer<@Nullable IOException> ended;
  private final String origin;
  private final Randomness randomness;
  private final long cleanEpoch;
  private final long intervalMs;
  private final Set<String> tables = new HashSet<>();
  private int nonce;
  private boolean busy;
  private boolean changed;
  private boolean failing;

  /// When the claim was last confirmed, or this broker last looked at the store.
  private long checkedNanos;

  /// The first listing of a series without a refusal.
  private OwnerTokens.@Nullable Listing first;

  /// The tokens that the store has had since `silentNanos`.
  private List<Ownership.Token> silent = List.of();

  private long silentNanos;

  /// On the quorum's loop.
  ///
  /// @param cleanEpoch the node's previous registration if that process was alone and has stopped
  ///   cleanly; otherwise -1
  /// @param ended gets the failure of each renewal, or null
  OwnershipRenewer(
      NodeContext node,
      Ownership.Store store,
      RemoteStorage storage,
      long cleanEpoch,
      Consumer<@Nullable IOException> ended) {
    this.node = node;
    this.shard = node.shards().getFirst();
    this.store = store;
    this.storage = storage;
    this.cleanEpoch = cleanEpoch;
    this.ended = ended;
    this.origin = node.quorum().origin().toString();
    this.randomness = new SeededRandom(node.incarnation().high() ^ store.setting().hashCode());
    this.nonce = drawNonce();
    this.intervalMs = intervalMs(node);
  }

  /// The time between two renewals. On the quorum's loop.
  static long intervalMs(NodeContext node) {
    return Math.clamp(
        node.settings().configs().brokerNumber(node.image(), "remote.log.manager.task.interval.ms"),
        INTERVAL_MS_MIN,
        OwnerTokens.INTERVAL_MS_MAX);
  }

  void start() {
    shard
        .loop()
        .post(
            () -> {
              checkedNanos = shard.loop().nanos() - intervalMs * 1_000_000;
              shard.onChange(this::follow);
              shard.image().configs().keySet().forEach(this::findTable);
              tickIfNeeded();
            });
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the pointers would take long.
  private void follow(ClusterDelta delta) {
    Ownership before = delta.before().remoteLogs().ownership(store);
    if (claim().token().isAfter(before.token())) {
      checkedNanos = shard.loop().nanos();
    }
    if (claim().isRefused() && !claim().refusal().equals(before.refusal())) {
      LOG.error("{}", claim().problem(store).text());
    } else if (before.isRefused() && !claim().isRefused() && isWanted()) {
      LOG.info("this cluster claims {} again", store.setting());
    }
    changed |=
        !delta.changedBrokers().isEmpty()
            || (store == Ownership.Store.TIERS
                && delta.before().remoteLogs().pointers() != delta.after().remoteLogs().pointers());
    delta.changedConfigs().forEach(this::findTable);
    delta.deletedTopics().forEach(topic -> findTable(ConfigResource.topic(topic.name())));
    tickIfNeeded();
  }

  private void findTable(ConfigResource resource) {
    if (store == Ownership.Store.TABLES && resource.kind() == ConfigResource.Kind.TOPIC) {
      if (ConfigRange.isTrue(shard.image().configs(resource), TopicSettings.TABLE)) {
        tables.add(resource.name());
      } else {
        tables.remove(resource.name());
      }
    }
  }

  /// A standby has its primary's topics with their configs, but writes no table.
  private boolean isWanted() {
    return store == Ownership.Store.TIERS
        || (!tables.isEmpty() && shard.settings().standby().isPrimary());
  }

  /// A cluster without tables has no timer for them.
  private void tickIfNeeded() {
    if (!busy
        && Features.reached(shard.image(), Features.OWNERSHIP_LEVEL)
        && (isWanted() || claim().nextBrokerEpoch() > 0 || claim().isRefused())) {
      busy = true;
      shard.loop().post(this::tick);
    }
  }

  private void tick() {
    if (!isDue()) {
      pause();
    } else if (!isWanted()) {
      // Another cluster may take the store meanwhile, so a later table needs a new confirmation.
      submit(claim().released(), this::pause);
    } else if (isOwned() && !shard.image().remoteLogs().tiers().isRefused()) {
      attempt();
    } else {
      run(tokens()::read, this::examine);
    }
  }

  private boolean isDue() {
    if (!(shard.image().brokers().get(node.id()) instanceof Broker own) || own.fenced()) {
      return false;
    }
    long rank =
        shard.image().brokers().values().stream()
            .filter(each -> !each.fenced() && each.epoch() < own.epoch())
            .count();
    boolean urgent = !failing && !claim().isRefused() && (changed || !isOwned());
    long waitMs = (urgent ? INTERVAL_MS_MIN : intervalMs) + rank * intervalMs / 2;
    return msSince(checkedNanos) >= waitMs;
  }

  /// A broker that has started since the last token can't tell its former process from the original
  /// of a cloned disk. So it stores nothing until that process would have renewed twice.
  private void examine(OwnerTokens.Listing now) {
    if (first == null || (claim().yields() && !silent.equals(now.tokens()))) {
      silent = now.tokens();
      silentNanos = shard.loop().nanos();
    }
    if (first == null) {
      first = now;
    }
    if (refuse(first, now)) {
      return;
    } else if (now.tokens().isEmpty() && claim().token().wasStored()) {
      LOG.warn("the store in {} lacks this cluster's tokens; claiming it again", store.setting());
      submit(claim().superseding(false), this::attempt);
    } else if (now.tokens().isEmpty()
        || !mayStillRun()
        || msSince(silentNanos) >= now.silenceMs()) {
      attempt();
    } else {
      end(null);
    }
  }

  /// False after a take-over, and after a clean stop of the process that has stored the token.
  private boolean mayStillRun() {
    Ownership claim = claim();
    return claim.token().wasStored()
        ? cleanEpoch < 0 || claim.brokerEpoch() != cleanEpoch
        : claim.yields() || claim.token().generation() == 0;
  }

  private void attempt() {
    changed = false;
    long nextEpoch = shard.image().nextBrokerEpoch();
    Ownership announced = claim().attempting(origin, nonce);
    Ownership.Token next = announced.next(nonce);
    OwnerDetails details = details();
    OwnerTokens tokens = tokens();
    Runnable renew =
        () ->
            run(
                objects -> tokens.renew(objects, announced, next.nonce(), details),
                now -> renewed(now, announced, next, nextEpoch));
    if (claim().attempts().contains(nonce)) {
      renew.run();
    } else {
      submit(announced, renew);
    }
  }

  private void renewed(
      OwnerTokens.Listing now, Ownership announced, Ownership.Token stored, long nextEpoch) {
    if (!now.tokens().contains(stored)) {
      // The deletion of the withdrawn token may arrive late.
      nonce = drawNonce();
      if (!refuse(now, now)) {
        // The rival was another broker of this cluster or has withdrawn too, or this is another
        // store.
        submitUnless(!announced.attempts().containsAll(claim().attempts()), claim().released());
      }
    } else if (isOvertaken(stored) || !claim().attempts().contains(stored.nonce())) {
      end(null);
    } else {
      long ownEpoch = requireNonNull(shard.image().brokers().get(node.id())).epoch();
      long elapsedMs = Math.min(msSince(checkedNanos), 2 * intervalMs);
      first = null;
      submit(claim().confirmed(stored.nonce(), ownEpoch, nextEpoch, elapsedMs), () -> end(null));
    }
  }

  private boolean isOvertaken(Ownership.Token stored) {
    return !claim().next(stored.nonce()).equals(stored);
  }

  /// Commits a refusal, if there is a reason for one, and then ends the renewal.
  private boolean refuse(OwnerTokens.Listing earlier, OwnerTokens.Listing now) {
    Broker own = requireNonNull(shard.image().brokers().get(node.id()));
    String reason =
        new OwnershipEvidence(store, shard.image(), details(), addresses(Stream.of(own)))
            .refusal(earlier, now);
    if (reason == null) {
      return false;
    }
    first = null;
    int generation =
        now.tokens().isEmpty() ? Ownership.NO_TOKENS : now.tokens().getLast().generation();
    submitUnless(
        claim().refusal().equals(reason) && claim().rivalGeneration() == generation,
        claim().refused(origin, reason, generation));
    return true;
  }

  private void submitUnless(boolean needless, Ownership next) {
    if (needless) {
      end(null);
    } else {
      submit(next, () -> end(null));
    }
  }

  /// A listing is judged only by the claim that the cluster had all the while. Otherwise a newer
  /// token of another broker would pass for a rival's, or an old one for lost.
  private void run(
      RemoteStorage.Task<OwnerTokens.Listing> task, Consumer<OwnerTokens.Listing> next) {
    Ownership.Token before = claim().token();
    Consumer<OwnerTokens.Listing> judge =
        now -> {
          if (claim().token().equals(before)) {
            next.accept(now);
          } else {
            end(null);
          }
        };
    storage.run(shard.loop(), RemoteStorage.Pool.OWNER, task, Outcome.of(judge, this::end));
  }

  private void submit(Ownership next, Runnable committed) {
    node.controllerClient(shard.loop())
        .submit(
            new SetOwnership(store, next),
            TIMEOUT_MS,
            verdict -> {
              if (verdict.refused() || !claim().token().equals(next.token())) {
                LOG.debug("the claim to {} is not committed: {}", store.setting(), verdict);
                end(null);
              } else {
                committed.run();
              }
            });
  }

  private void end(@Nullable IOException failure) {
    if (failure != null && !failing) {
      LOG.warn("cannot renew the ownership of {}: {}", store.setting(), failure.getMessage());
    }
    failing = failure != null;
    ended.accept(failure);
    checkedNanos = shard.loop().nanos();
    pause();
  }

  private void pause() {
    shard
        .loop()
        .after(
            TICK_MS,
            () -> {
              busy = false;
              tickIfNeeded();
            });
  }

  private OwnerDetails details() {
    return new OwnerDetails(
        shard.loop().wallMs(),
        (int) intervalMs,
        node.disks().getFirst().path(),
        addresses(shard.image().brokers().values().stream()),
        "");
  }

  private static List<String> addresses(Stream<Broker> brokers) {
    return brokers
        .flatMap(broker -> broker.endpoints().stream())
        .map(endpoint -> endpoint.address().toString())
        .limit(ADDRESSES_MAX)
        .toList();
  }

  private OwnerTokens tokens() {
    return OwnerTokens.of(store, shard.image().clusterId(), origin);
  }

  private Ownership claim() {
    return shard.image().remoteLogs().ownership(store);
  }

  private boolean isOwned() {
    return Ownership.mayChange(shard.image(), store, node.id());
  }

  /// Returns a random odd number, and so never 0. The nonce 0 marks a token that was never stored.
  private int drawNonce() {
    return (int) randomness.nextLong() | 1;
  }

  private long msSince(long nanos) {
    return (shard.loop().nanos() - nanos) / 1_000_000;
  }
}
