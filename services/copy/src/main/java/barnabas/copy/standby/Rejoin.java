package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.StandbyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.cluster.Visibility;
import barnabas.copy.log.Comparison;
import barnabas.copy.log.Histories;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.Point;
import barnabas.copy.state.Points;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Makes a cluster the standby of a primary with which it shares a history: the old primary after a
/// promotion, or a standby whose source has lost records. Each step can be repeated.
///
/// A log is never truncated. A topic that has diverged is deleted and copied again, once the
/// records that only this cluster has are safe in a file.
///
/// @param sourceAddress as the operator has named the source
public record Rejoin(Site site, Site source, String sourceAddress) {

  /// Whether this cluster was promoted from the source, rather than the reverse. Its records since
  /// then are the ones that a rejoin would remove.
  public boolean undoesPromotion() {
    StandbyState own = site.state();
    StandbyState other = source.state();
    return own.isPrimary()
        && Pairing.follows(own, other)
        && (!Pairing.follows(other, own) || own.sinceMs() > other.sinceMs());
  }

  /// Compares the clusters, and changes nothing.
  public List<TopicDivergence> plan() {
    return compare(followed(check()), false);
  }

  /// @param saver stores the unsent records of a topic, and returns their number; null after a
  ///   switch, when no topic may have diverged
  /// @return the topics that are copied again, with the numbers of their saved records
  public Map<TopicDivergence, Long> run(@Nullable ToLongFunction<UnsentRecords> saver) {
    StandbyState state = check();
    if (state.role() == Role.STANDBY) {
      // A closed cluster could not get a new point.
      var _ = lastPoint(Staging.toRead(site.endpoint()));
    }
    StandbyState.Source followed = followed(state);
    try (Claim claim = new Closing(site).close(state, followed)) {
      Staging staging = Staging.exists(claim.endpoint()) ? Staging.open(claim) : null;
      LastPoint last = applyLastPoint(claim, staging);
      Point present =
          new Points(source.endpoint(), false).take(last == null ? "" : last.point().historyMark());
      List<TopicDivergence> topics = compare(followed, saver == null);
      List<TopicDivergence> diverged =
          topics.stream().filter(TopicDivergence::hasDiverged).toList();
      Map<TopicDivergence, Long> saved =
          diverged.isEmpty() ? Map.of() : save(claim, diverged, last, saver);
      SortedMap<String, SortedMap<String, @Nullable String>> links = new TreeMap<>();
      for (TopicDivergence each : topics) {
        if (!each.hasDiverged()
            && each.atSource() instanceof TopicDefinition original
            && !Site.sourceIdOf(each.topic()).equals(original.id())) {
          links.put(
              original.name(), new TreeMap<>(Map.of(StandbyState.SOURCE_TOPIC_ID, original.id())));
        }
      }
      if (!diverged.isEmpty() || !links.isEmpty() || present.history() != Comparison.Result.EQUAL) {
        forgetHistory(claim, staging, last);
      }
      claim.delete(diverged.stream().map(TopicDivergence::topic).toList());
      claim.endpoint().configure(links);
      var next =
          new StandbyState.Source(
              source.state().id(),
              sourceAddress,
              followed.selection(),
              followed.options(),
              present.response().mark());
      site.store(claim.state().next(Role.STANDBY, site.holder(), next), false);
      // Until its session expires, a dead member would make its group refuse the source's offsets.
      GroupOffsets.evictAll(site.endpoint(), "the cluster has become a standby", site.report());
      return saved;
    }
  }

  /// A cluster's source, with what its standby has left out. The standby lacks those topics and
  /// users, and their absence there must not delete them here.
  static StandbyState.Source withSelectionOf(StandbyState standby, StandbyState cluster) {
    StandbyState.Source own = cluster.source();
    var options = CopierOptions.parse(own.options());
    var ofStandby = CopierOptions.parse(standby.source().options());

    return new StandbyState.Source(
        own.id(),
        own.address(),
        standby.source().selection(),
        options.alsoKeeping(ofStandby.skipsUsers(), ofStandby.keptUsers()).text());
  }

  private StandbyState check() {
    StandbyState own = site.state();
    StandbyState other = source.state();
    Pairing.requireDistinct(own, other);
    Pairing.requirePrimary(other);
    if (!Pairing.areRelated(own, other)) {
      throw Cause.UNRELATED_CLUSTERS.failure("neither cluster has been the standby of the other");
    } else if (own.role() == Role.SWITCHING || own.role() == Role.PROMOTING) {
      throw new ToolFailure(
          "this cluster has the role %s; first finish or cancel that"
              .formatted(own.role().label()));
    }
    new Closing(site).check();
    return own;
  }

  /// The closed cluster stores it, so that a repeated run compares the same topics.
  private StandbyState.Source followed(StandbyState own) {
    StandbyState other = source.state();
    return own.isPrimary() && Pairing.follows(other, own)
        ? withSelectionOf(other, own)
        : own.source();
  }

  /// Discards the last point and the transactional ids. The first point replaces the settings, and
  /// the offsets of the groups that this cluster has from its time as a primary, or from its
  /// source.
  private void forgetHistory(Claim claim, @Nullable Staging staging, @Nullable LastPoint last) {
    claim.endpoint().<Boolean>ask((one, reply) -> new StandbyAdmin(one).forgetTransactions(reply));
    Staging.restart(
        claim,
        staging == null
            ? GroupOffsets.groupsOf(claim.endpoint()).stream().map(each -> each.groupId()).toList()
            : staging.copiedGroups(last == null ? null : last.point()));
  }

  /// A standby's staged records are committed, and may be the only copy.
  private @Nullable LastPoint applyLastPoint(Claim claim, @Nullable Staging staging) {
    LastPoint last = lastPoint(staging);
    if (last instanceof LastPoint.Readable read) {
      read.replay().apply(claim, each -> !read.preview().incomplete().contains(each));
    }
    return last;
  }

  /// @throws ToolFailure if it is damaged, since its records would not be saved
  private @Nullable LastPoint lastPoint(@Nullable Staging staging) {
    LastPoint last = staging == null ? null : LastPoint.of(site.endpoint(), staging, site::topics);
    if (last instanceof LastPoint.Damaged) {
      throw Cause.DAMAGED_POINT.failure(
          "%s, and may have the only copy of some records", last.fault());
    }
    return last;
  }

  private Map<TopicDivergence, Long> save(
      Claim claim,
      List<TopicDivergence> diverged,
      @Nullable LastPoint last,
      @Nullable ToLongFunction<UnsentRecords> saver) {
    List<TopicDefinition> definitions = diverged.stream().map(TopicDivergence::topic).toList();
    if (saver == null) {
      throw Cause.STANDBY_DIVERGED.failure(
          "%s has records that the primary lacks", definitions.getFirst().name());
    }
    Map<TopicPartition, Long> ends = claim.fence(definitions);
    LastPoint.openTransactions(last, claim.endpoint(), site.topics(), ends)
        .end(claim.endpoint(), ends, claim.endpoint().wallMs());
    Map<TopicDivergence, Long> saved = new LinkedHashMap<>();
    var markers = new SourceMarkers(source.endpoint(), site.report(), diverged);
    diverged.forEach(
        each -> saved.put(each, saver.applyAsLong(new UnsentRecords(site, markers, each))));
    return saved;
  }

  private List<TopicDivergence> compare(StandbyState.Source followed, boolean isOfSwitch) {
    TopicSelection selection = TopicSelection.parse(followed.selection());
    SortedMap<String, TopicDefinition> own = site.topics();
    own.keySet().removeIf(name -> !selection.needs(name));
    // A topic that is only hidden must not count as deleted.
    new Visibility(source.endpoint()).require("the primary's user", own::containsKey);
    return TopicDivergence.of(
        new Histories.Side(site.endpoint(), own),
        new Histories.Side(source.endpoint(), source.topics()),
        isOfSwitch);
  }
}
