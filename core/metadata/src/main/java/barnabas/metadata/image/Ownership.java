package barnabas.metadata.image;

import barnabas.metadata.schema.OwnershipSet;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Invariant;
import java.util.List;
import java.util.stream.Stream;

/// A cluster's claim to one store (ADR 43). Only the owner may change the store.
///
/// The owner keeps a numbered *token* in the store, replaces it every few seconds, and commits the
/// name of each token here. A cluster on a cloned or restored disk finds a newer token in the store
/// than it has committed. A cluster whose store was restored finds an older token. Either way, the
/// cluster notices that it is not the owner.
///
/// @param version rises with each change, so that a change from an outdated state is rejected
/// @param origin tells apart clusters that were formed with the same id; empty before any attempt
/// @param token the last confirmed token. The store need not have that token; see [Token#wasStored]
/// @param attempts the nonces of this cluster's unconfirmed tokens, which have the next number
/// @param brokerEpoch the epoch of the broker that has stored the confirmed token
/// @param nextBrokerEpoch the brokers with a lower epoch had registered before the confirmed token
///   was begun, and only those brokers may change the store
/// @param ownedMs how long the cluster has run as the owner. Deletions wait by this clock, which
///   survives restarts, and stands still while a cluster is down
/// @param yields whether the generation was raised without a check that the former owner has
///   stopped, as by a recovery of the quorum. The cluster then gives way to an owner that still
///   runs
/// @param refusal why the cluster is not the owner; empty if the claim is not refused
/// @param rivalGeneration if the claim is refused, the highest generation in the store, or
///   [#NO_TOKENS]
public record Ownership(
    long version,
    String origin,
    Token token,
    List<Integer> attempts,
    long brokerEpoch,
    long nextBrokerEpoch,
    long ownedMs,
    boolean yields,
    String refusal,
    int rivalGeneration) {
  public static final Ownership NONE =
      new Ownership(0, "", Token.unstored(0, 0), List.of(), -1, 0, 0, false, "", 0);

  /// A forgotten attempt can only cause a needless refusal.
  private static final int ATTEMPTS_MAX = 16;

  /// The [#rivalGeneration] if the brokers have found no token at all.
  public static final int NO_TOKENS = -1;

  /// The stores that a cluster's brokers change.
  public enum Store {
    /// The objects of tiered topics, and the cluster's state.
    TIERS(TierConfigs.URL),
    /// The files of Iceberg tables.
    TABLES("iceberg.warehouse");

    private final String setting;

    Store(String setting) {
      this.setting = setting;
    }

    /// The key of the broker setting with its URL.
    public String setting() {
      return setting;
    }
  }

  /// The name of a token.
  ///
  /// @param generation rises with each take-over and recovery
  /// @param number rises with each token
  /// @param nonce random for each broker process, and never 0 in a token that a broker stores
  public record Token(int generation, long number, int nonce) {
    private static final int NO_NONCE = 0;

    /// A placeholder with a generation and a number, which can be compared with real tokens. No
    /// broker has written it to the store.
    static Token unstored(int generation, long number) {
      return new Token(generation, number, NO_NONCE);
    }

    /// Whether a broker has written this token to the store. If so, a store that lacks the token
    /// does not have the cluster's latest state. False before the first token, and for the
    /// placeholder that a take-over or a recovery sets.
    public boolean wasStored() {
      return nonce != NO_NONCE;
    }

    public boolean isAfter(Token other) {
      return generation == other.generation ? number > other.number : generation > other.generation;
    }
  }

  public Ownership {
    attempts = List.copyOf(attempts);
  }

  /// Whether a broker may change a store: a token that was begun after the broker's registration is
  /// confirmed. The brokers of a cloned disk register again, so they inherit no such right.
  public static boolean mayChange(ClusterImage image, Store store, int brokerId) {
    return !Features.reached(image, Features.OWNERSHIP_LEVEL)
        || (image.brokers().get(brokerId) instanceof Broker broker
            && broker.epoch() < image.remoteLogs().ownership(store).nextBrokerEpoch);
  }

  public boolean isRefused() {
    return !refusal.isEmpty();
  }

  /// The refusal as the log and the health report it.
  public Problem problem(Store store) {
    return new Problem(
        ProblemKind.STORE_NOT_OWNED,
        store.setting,
        "This cluster is not the owner of the store in " + store.setting,
        refusal,
        "If this cluster should be the owner, stop any other that uses the store, and run './barnabas cluster take-over'. Until then, %s."
            .formatted(
                store == Store.TIERS
                    ? "it uploads and deletes nothing there, and may not find its remote records"
                    : "it writes no Iceberg table"));
  }

  /// Whether a token in the store shows that another cluster has gone on from this state.
  public boolean isRival(Token stored) {
    return stored.isAfter(token)
        && !(stored.equals(next(stored.nonce)) && attempts.contains(stored.nonce));
  }

  /// The token that a broker process stores next.
  public Token next(int nonce) {
    return new Token(token.generation, token.number + 1, nonce);
  }

  /// The number of the first token that no broker has begun yet.
  public long unbegunNumber() {
    return token.number + (attempts.isEmpty() ? 1 : 2);
  }

  /// Announces a token before it is stored, so that the cluster recognizes it after a crash.
  public Ownership attempting(String quorumOrigin, int nonce) {
    List<Integer> nonces =
        Stream.concat(Stream.of(nonce), attempts.stream()).distinct().limit(ATTEMPTS_MAX).toList();
    return new Ownership(
        version + 1,
        quorumOrigin,
        token,
        nonces,
        brokerEpoch,
        nextBrokerEpoch,
        ownedMs,
        yields,
        refusal,
        rivalGeneration);
  }

  /// The state after a listing has shown an attempt's token, and no rival.
  public Ownership confirmed(int nonce, long ownEpoch, long nextEpoch, long elapsedMs) {
    Invariant.check(attempts.contains(nonce), "only an announced token is confirmed", this);
    return new Ownership(
        version + 1,
        origin,
        next(nonce),
        List.of(),
        ownEpoch,
        nextEpoch,
        ownedMs + elapsedMs,
        false,
        "",
        0);
  }

  /// Stops all changes, because the cluster is not the owner. A generation that yields is given up,
  /// so that the cluster does not take the store when the rival stops.
  public Ownership refused(String quorumOrigin, String reason, int storedGeneration) {
    Token last = yields ? Token.unstored(token.generation - 1, 0) : token;
    return new Ownership(
        version + 1, quorumOrigin, last, attempts, -1, 0, ownedMs, false, reason, storedGeneration);
  }

  /// Stops all changes until a broker has looked at the store again.
  public Ownership released() {
    return new Ownership(version + 1, origin, token, attempts, -1, 0, ownedMs, yields, "", 0);
  }

  /// Begins a generation that supersedes all tokens that the cluster has seen.
  ///
  /// @param yielding see [#yields]
  public Ownership superseding(boolean yielding) {
    int generation = Math.max(token.generation, rivalGeneration) + 1;
    return new Ownership(
        version + 1,
        origin,
        Token.unstored(generation, token.number),
        List.of(),
        -1,
        0,
        ownedMs,
        yielding,
        "",
        0);
  }

  public OwnershipSet event(Store store) {
    return new OwnershipSet(
        (byte) (store == Store.TIERS ? 0 : 1),
        version,
        origin,
        token.generation,
        token.number,
        token.nonce,
        attempts,
        brokerEpoch,
        nextBrokerEpoch,
        ownedMs,
        yields,
        refusal,
        rivalGeneration);
  }

  static Ownership of(OwnershipSet set) {
    return new Ownership(
        set.revision(),
        set.origin(),
        new Token(set.generation(), set.number(), set.nonce()),
        set.attempts(),
        set.brokerEpoch(),
        set.nextBrokerEpoch(),
        set.ownedMs(),
        set.yields(),
        set.refusal(),
        set.rivalGeneration());
  }
}
