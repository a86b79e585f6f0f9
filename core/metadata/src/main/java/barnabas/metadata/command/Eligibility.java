package barnabas.metadata.command;

import static barnabas.metadata.image.PartitionState.NO_LEADER;

import barnabas.metadata.image.LastKnownElr;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionState;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The rules for the ISR, eligible leader replicas (ELR) and elections (KIP-966, ADR 15), applied
/// to one change of one partition: record what happened, call [#elect], and read the [#result]. It
/// depends only on its arguments. Owned by its creator.
///
/// Members of the ISR and the ELR have every committed record: ISR members because the high
/// watermark waits for them, and ELR members because it does not advance while the ISR is below its
/// minimum. At other times the ELR is empty. The exception is [PartitionState#isRecovering].
final class Eligibility {
  private final PartitionState before;
  private final IntPredicate active;
  private final IntUnaryOperator minIsr;
  private final List<Integer> replicas;
  private final BrokerSet isr;
  private final BrokerSet elr;
  private final LastKnownElr doubtful;
  private final BrokerSet adding;
  private final BrokerSet lost;
  private final List<Integer> verified = new ArrayList<>(0);
  private @Nullable Move move;
  private int leader;

  private boolean deposed;
  private @Nullable IntPredicate drainedTo;
  private boolean altered;
  private boolean mayLose;

  /// The set that a leader was elected from.
  enum Election {
    /// No leader was elected.
    NONE,
    /// From the ISR or the ELR: nothing is lost.
    CLEAN,
    /// From the last known ELR, since no replica is known to be complete.
    DOUBTFUL,
    /// Any replica: committed records may be lost.
    UNCLEAN
  }

  /// Brokers that are not active leave the ISR and the lead at once.
  ///
  /// @param active whether a broker is registered and not fenced
  /// @param minIsr by the number of settled replicas
  Eligibility(PartitionState before, IntPredicate active, IntUnaryOperator minIsr) {
    this.before = before;
    this.active = active;
    this.minIsr = minIsr;
    replicas = new ArrayList<>(before.replicas());
    isr = new BrokerSet(before.isr());
    elr = new BrokerSet(before.elr());
    doubtful = new LastKnownElr(before);
    adding = new BrokerSet(before.adding());
    lost = new BrokerSet(before.lost());
    move = before.move();
    leader = before.leader();
    for (int member : before.isr()) {
      if (!active.test(member)) {
        leave(member);
      }
    }
  }

  /// A new partition. All its replicas are complete, but only the active ones are in sync.
  static PartitionState fresh(List<Integer> replicas, IntPredicate active, int minIsrSetting) {
    List<Integer> isr = new ArrayList<>();
    List<Integer> fenced = new ArrayList<>();
    for (int replica : replicas) {
      (active.test(replica) ? isr : fenced).add(replica);
    }
    List<Integer> elr =
        isr.size() < MinIsr.effective(minIsrSetting, replicas.size()) ? fenced : List.of();
    return new PartitionState(replicas, isr, isr.getFirst(), 0, 0, elr, List.of());
  }

  /// A replica stops replicating, and keeps its records.
  void leave(int replica) {
    if (isr.remove(replica)) {
      elr.add(replica);
    }
    if (leader == replica) {
      leader = NO_LEADER;
      deposed = true;
    }
  }

  /// A replica may have lost what it had not synced.
  void doubtTail(int replica) {
    if (disqualify(replica)) {
      doubtful.addFirst(replica);
    }
  }

  /// A replica may have lost any part of its log, so it comes after the other doubtful ones. A
  /// recovering partition no longer waits for it.
  void doubtLog(int replica) {
    if (before.isRecovering()) {
      lose(replica);
    } else if (disqualify(replica) || doubtful.contains(replica)) {
      doubtful.addLast(replica);
    }
  }

  /// A replica may have lost synced records. It is eligible again once its log has been compared
  /// with another.
  void doubt(LogReport log) {
    if (disqualify(log.brokerId()) || doubtful.contains(log.brokerId())) {
      doubtful.add(log);
    }
  }

  /// A replica has no log, and may never have had one. If it was the last eligible one, the others
  /// take its place in the last known ELR: as their leader it would empty them too.
  void beginEmpty(int replica) {
    doubtLog(replica);
    List<Integer> others =
        replicas.stream().filter(each -> each != replica && !isUnfilled(each)).toList();
    boolean last = isr.isEmpty() && elr.isEmpty() && doubtful.reports().isEmpty();
    if (doubtful.contains(replica) && last && !others.isEmpty()) {
      lose(replica);
      others.stream().filter(each -> !doubtful.contains(each)).forEach(doubtful::addLast);
    }
  }

  /// A replica of a recovering partition has returned. With signs of a loss, it no longer stands
  /// for the other eligible ones.
  void survive(LogReport log) {
    doubtful.remove(log.brokerId());
    doubtful.add(log);
    if (log.showsLoss() && elr.size() > 1) {
      elr.remove(log.brokerId());
    }
  }

  /// A replica has lost its log.
  void lose(int replica) {
    disqualify(replica);
    doubtful.remove(replica);
    lost.add(replica);
  }

  private boolean disqualify(int replica) {
    leave(replica);
    return elr.remove(replica);
  }

  /// A replica is degraded. A leader stays unless another can take over without a loss.
  void resign(int replica, Comparator<Integer> preference) {
    Integer successor = leader == replica ? complete(orderOfSuccessors(preference)) : null;
    if (successor != null) {
      lead(successor);
    }
    if (leader != replica) {
      leave(replica);
    }
  }

  /// Like [#resign(int, Comparator)], for a leader whose log is compared with the doubtful ones.
  void resign(LogReport log, Comparator<Integer> preference) {
    if (log.isDamaged()) {
      doubt(log);
      return;
    }
    restore(
        doubtful.reports().stream()
            .filter(each -> each.isVerifiedBy(log))
            .map(LogReport::brokerId)
            .toList());
    resign(log.brokerId(), preference);
  }

  /// Applies the leader's new ISR. Each member has all committed records.
  void alterIsr(List<Integer> members) {
    for (int member : before.isr()) {
      if (!members.contains(member)) {
        leave(member);
      }
    }
    members.forEach(this::join);
    altered = true;
  }

  /// Adds an empty replica, at a position in the order of preference. During a move it comes last,
  /// and stays whether the move ends or is cancelled.
  void add(int replica, int position) {
    if (move == null) {
      replicas.add(position, replica);
    } else {
      replicas.add(move.target().size(), replica);
      move = move.keeping(replica);
    }
    adding.add(replica);
  }

  /// Begins a [Move], or gives it another target.
  void moveTo(List<Integer> target) {
    move = new Move(original(), target);
    target.stream().filter(replica -> !replicas.contains(replica)).forEach(adding::add);
    replicas.removeAll(target);
    replicas.addAll(0, target);
  }

  /// These replicas have all records that the leader has acknowledged, also with `acks=1`.
  void leaderIsDrained(IntPredicate successors) {
    drainedTo = successors;
  }

  /// Whether a planned change of the leader loses nothing. One that is elected by this change has
  /// acknowledged nothing yet.
  private boolean mayPassLeadTo(int successor) {
    boolean keepsLeader = !deposed && leader == before.leader() && leader != NO_LEADER;
    return !keepsLeader || (drainedTo != null && drainedTo.test(successor));
  }

  /// Moves leadership to the first replica, if that is in sync and the leader is drained.
  void preferFirst() {
    int first = replicas.getFirst();
    if (isr.contains(first) && mayPassLeadTo(first)) {
      lead(first);
    }
  }

  /// Finds a leader, if there is none.
  ///
  /// @param preference among equally good replicas, the lowest wins
  /// @param unclean whether committed records may be lost
  Election elect(Comparator<Integer> preference, boolean unclean) {
    if (before.isRecovering()) {
      return electSurvivor(preference, unclean);
    }
    restore(doubtful.verified(isr.isEmpty() && elr.isEmpty()));
    if (leader != NO_LEADER) {
      return Election.NONE;
    }
    Integer complete = complete(preference);
    if (complete != null) {
      lead(complete);
      return Election.CLEAN;
    }
    Integer best = bestDoubtful();
    if (best != null && !awaitsCompleteReplica() && !doubtful.hasBetterThan(best)) {
      lead(best);
      mayLose = true;
      return Election.DOUBTFUL;
    }
    return unclean ? electUncleanly(preference) : Election.NONE;
  }

  /// The best log wins, since the lost voters may have changed the ISR. It has at least the records
  /// of an eligible replica. The others may lack its records, so none stays eligible.
  private Election electSurvivor(Comparator<Integer> preference, boolean unclean) {
    Integer best = bestDoubtful();
    if (best == null
        || awaitsSurvivor()
        || doubtful.isDamagedAhead()
        || doubtful.hasBetterThan(best)
        || doubtful.members().stream().noneMatch(elr::contains)) {
      return unclean ? electUncleanly(preference) : Election.NONE;
    }
    forgetEligible();
    verified.add(best);
    lead(best);
    return Election.CLEAN;
  }

  private @Nullable Integer bestDoubtful() {
    return doubtful.members().stream().filter(active::test).findFirst().orElse(null);
  }

  private Election electUncleanly(Comparator<Integer> preference) {
    Integer best = bestDoubtful();
    Integer any = best != null ? best : least(_ -> true, filledFirst().thenComparing(preference));
    if (any == null) {
      return Election.NONE;
    }
    forgetEligible();
    lead(any);
    mayLose = true;
    return Election.UNCLEAN;
  }

  /// Whether a survivor of a recovery has not reported its log yet.
  boolean awaitsSurvivor() {
    return before.isRecovering() && !doubtful.hasAllReports();
  }

  /// Whether only replicas are active that a move is still filling.
  boolean hasOnlyNewReplicas() {
    return move != null && replicas.stream().filter(active::test).allMatch(adding::contains);
  }

  private void restore(List<Integer> complete) {
    for (int replica : complete) {
      verified.add(replica);
      doubtful.remove(replica);
      elr.add(replica);
    }
  }

  private boolean awaitsCompleteReplica() {
    return !elr.isEmpty();
  }

  private Comparator<Integer> filledFirst() {
    return Comparator.comparing(this::isUnfilled);
  }

  private boolean isUnfilled(int replica) {
    return lost.contains(replica) || adding.contains(replica);
  }

  /// With more than three replicas, two that are cut off could pass the leadership back and forth,
  /// while the others could take writes. So the replicas lead in turn.
  private Comparator<Integer> orderOfSuccessors(Comparator<Integer> preference) {
    return replicas.size() <= 3
        ? preference
        : Comparator.comparingInt(
            each ->
                Math.floorMod(replicas.indexOf(each) - replicas.indexOf(leader), replicas.size()));
  }

  /// An active replica other than the leader that has every committed record, or null.
  private @Nullable Integer complete(Comparator<Integer> preference) {
    Integer inSync = least(isr::contains, preference);
    return inSync != null ? inSync : least(elr::contains, preference);
  }

  private @Nullable Integer least(IntPredicate among, Comparator<Integer> preference) {
    Integer least = null;
    for (int replica : replicas) {
      boolean candidate = replica != leader && among.test(replica) && active.test(replica);
      if (candidate && (least == null || preference.compare(replica, least) < 0)) {
        least = replica;
      }
    }
    return least;
  }

  private void lead(int replica) {
    join(replica);
    leader = replica;
  }

  private void join(int replica) {
    isr.add(replica);
    elr.remove(replica);
    doubtful.remove(replica);
    adding.remove(replica);
    lost.remove(replica);
  }

  private void forgetEligible() {
    elr.clear();
    doubtful.clear();
  }

  private List<Integer> original() {
    return move == null ? replicas : move.original();
  }

  private int minIsrInForce() {
    return minIsr.applyAsInt(PartitionState.settled(original(), ordered(adding)));
  }

  private void settleEligible() {
    if (isr.size() >= minIsrInForce()) {
      forgetEligible();
    }
  }

  /// Removes the replicas that the reassignment no longer needs.
  private void advance(Move moving) {
    List<Integer> spare = moving.spare(state(before.partitionEpoch()), minIsrInForce());
    remove(mayRemove(spare) ? spare : spare.stream().filter(each -> each != leader).toList());
    PartitionState now = state(before.partitionEpoch());
    if (moving.isDone(now, minIsr) && mayRemove(moving.removing(now))) {
      move = null;
      remove(moving.removing(now));
      settleEligible();
    }
  }

  private boolean mayRemove(List<Integer> gone) {
    return !gone.contains(leader)
        || mayPassLeadTo(
            ordered(isr).stream().filter(each -> !gone.contains(each)).findFirst().orElseThrow());
  }

  private void remove(List<Integer> gone) {
    replicas.removeAll(gone);
    gone.forEach(doubtful::remove);
    List.of(isr, elr, adding, lost).forEach(each -> gone.forEach(each::remove));
    if (gone.contains(leader)) {
      leader = ordered(isr).getFirst();
    }
  }

  /// The partition in its next epoch, or null if nothing has changed.
  @Nullable PartitionState result() {
    settleEligible();
    if (move != null) {
      advance(move);
    }
    checkInvariants();
    // The first comparison of two records takes milliseconds to link; a fail-over needs none.
    boolean moved = altered || deposed || isr.size() != before.isr().size();
    boolean same = !moved && state(before.partitionEpoch()).equals(before);
    return same ? null : state(Math.addExact(before.partitionEpoch(), 1));
  }

  private void checkInvariants() {
    Invariant.check(
        leader == NO_LEADER ? isr.isEmpty() : isr.contains(leader),
        "the ISR must contain the leader, and must be empty without one",
        before);
    Invariant.check(isr.isWithin(replicas), "the ISR must consist of replicas", before);
    Invariant.check(elr.isWithin(replicas), "the ELR must consist of replicas", before);
    Invariant.check(
        doubtful.members().stream().noneMatch(isr::contains),
        "ISR and last known ELR must be disjoint",
        before);
    Invariant.check(!isr.intersects(elr), "ISR and ELR must be disjoint", before);
    if (leader != NO_LEADER && leader != before.leader()) {
      boolean complete =
          altered
              || before.isr().contains(leader)
              || before.elr().contains(leader)
              || verified.contains(leader);
      Invariant.check(complete || mayLose, "a clean election must use the ISR or ELR", before);
      Invariant.check(active.test(leader), "a new leader must not be fenced", before);
    }
  }

  private boolean needsNewLeaderEpoch() {
    return deposed || leader != before.leader() || hasRemovedReplica();
  }

  /// The replica may be added again, empty. A leader that learns both at once must not believe what
  /// it had reported before.
  private boolean hasRemovedReplica() {
    return !replicas.containsAll(before.replicas());
  }

  private PartitionState state(int partitionEpoch) {
    int leaderEpoch = Math.addExact(before.leaderEpoch(), needsNewLeaderEpoch() ? 1 : 0);
    return new PartitionState(
        replicas.equals(before.replicas()) ? before.replicas() : replicas,
        ordered(isr),
        leader,
        leaderEpoch,
        partitionEpoch,
        ordered(elr),
        doubtful.members(),
        doubtful.reports(),
        ordered(adding),
        ordered(lost),
        mayLose || (before.isRecovering() && leader == NO_LEADER)
            ? leaderEpoch
            : before.uncleanEpoch(),
        move);
  }

  private List<Integer> ordered(BrokerSet some) {
    return some.inOrderOf(replicas);
  }
}
