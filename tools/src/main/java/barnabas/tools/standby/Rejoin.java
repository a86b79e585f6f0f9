package barnabas.tools.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.tools.transfer.TopicSelection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes a cluster the standby of a primary with which it shares a history: the old primary after a
/// promotion, or a standby whose source has lost records. Each step can be repeated.
///
/// A log is never truncated. A topic that has diverged is deleted and copied again, once the
/// records that only this cluster has are safe in a file.
///
/// @param sourceAddress as the operator has named the source
record Rejoin(Site site, Site source, String sourceAddress) {

  /// Whether this cluster was promoted from the source, rather than the reverse. Its records since
  /// then are the ones that a rejoin would remove.
  boolean undoesPromotion() {
    StandbyState own = site.state();
    StandbyState other = source.state();
    return own.isPrimary()
        && Pairing.follows(own, other)
        && (!Pairing.follows(other, own) || own.sinceMs() > other.sinceMs());
  }

  /// Compares the clusters, and changes nothing.
  List<TopicDivergence> plan() {
    StandbyState own = site.state();
    StandbyState other = source.state();
    Pairing.requireDistinct(own, other);
    Pairing.requirePrimary(other);
    if (!Pairing.areRelated(own, other)) {
      throw new ToolFailure(
          "neither cluster has been the standby of the other; a new standby begins with './barnabas standby follow'");
    } else if (own.role() == Role.SWITCHING || own.role() == Role.PROMOTING) {
      throw new ToolFailure(
          "this cluster has the role %s; first finish or cancel that"
              .formatted(own.role().label()));
    }
    new Closing(site).check();
    return compare();
  }

  /// @param folder for the unsent records; null if no topic may have diverged
  /// @return the number of saved records of each topic that is copied again
  SortedMap<String, Long> run(@Nullable Path folder) {
    var _ = plan();
    try (Claim claim = new Closing(site).close()) {
      List<TopicDivergence> topics = compare();
      List<TopicDivergence> diverged =
          topics.stream().filter(TopicDivergence::hasDiverged).toList();
      SortedMap<String, Long> saved = new TreeMap<>();
      for (TopicDivergence each : diverged) {
        if (folder == null) {
          throw new ToolFailure(
              "%s has records that the primary lacks; './barnabas standby rejoin --save FOLDER' saves them"
                  .formatted(each.topic().name()));
        }
        saved.put(each.topic().name(), new UnsentRecords(site, source, each).save(folder));
      }
      SortedMap<String, SortedMap<String, @Nullable String>> links = new TreeMap<>();
      for (TopicDivergence each : topics) {
        if (!each.hasDiverged()
            && each.atSource() instanceof TopicDefinition original
            && !FollowedTopics.sourceIdOf(each.topic()).equals(original.id())) {
          links.put(
              original.name(), new TreeMap<>(Map.of(StandbyState.SOURCE_TOPIC_ID, original.id())));
        }
      }
      if (!diverged.isEmpty() || !links.isEmpty()) {
        Staging.delete(claim);
      }
      if (diverged.isEmpty() && !links.isEmpty() && isAtPromotion(topics)) {
        storeFirstPoint(claim, topics);
      }
      claim.delete(diverged.stream().map(TopicDivergence::topic).toList());
      claim.configure(links);
      var followed = new StandbyState.Source(source.state().id(), sourceAddress, selection());
      site.store(claim.state().next(Role.STANDBY, site.holder(), followed), false);
      return saved;
    }
  }

  private String selection() {
    StandbyState own = site.state();
    return (own.role() == Role.STANDBY || !Pairing.follows(source.state(), own)
            ? own
            : source.state())
        .source()
        .selection();
  }

  private List<TopicDivergence> compare() {
    TopicSelection selection = TopicSelection.parse(selection());
    SortedMap<String, TopicDefinition> own = site.topics();
    own.keySet().removeIf(name -> !selection.needs(name));
    // A topic that is only hidden must not count as deleted.
    source.endpoint().requireVisible("the source's user", own::containsKey);
    return TopicDivergence.of(site.endpoint(), own, source.endpoint(), source.topics());
  }

  /// Whether this cluster has exactly what the source had when it was promoted.
  private boolean isAtPromotion(List<TopicDivergence> topics) {
    TopicSelection selection = TopicSelection.parse(selection());
    long atSource = source.topics().keySet().stream().filter(selection::needs).count();
    return topics.size() == atSource && topics.stream().allMatch(TopicDivergence::isAtPromotion);
  }

  /// With it, the cluster can be promoted again before a copier has run.
  private void storeFirstPoint(Claim claim, List<TopicDivergence> topics) {
    Staging staging = Staging.open(claim);
    List<StagedPoint.CoveredTopic> covered =
        topics.stream()
            .map(each -> new StagedPoint.CoveredTopic(each.topic().topicId(), each.ends()))
            .toList();
    staging.store(
        new StagedPoint(source.state().sinceMs(), staging.nextOffset(), covered, List.of()),
        RecordBatch.NONE);
  }
}
