package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.wire.DescribeProducersResponse;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that a promotion would work, and changes nothing. A copier may go on meanwhile.
///
/// @param results gets each check, with its failure or null
public record Drill(Site site, KeptGroups kept, BiConsumer<String, @Nullable ToolFailure> results) {
  /// @param point gets a plan that has a whole point, and may refuse it, as for its age
  /// @return whether all checks have passed
  public boolean run(Consumer<PromotionPlan> point) {
    StandbyState state = site.state();
    if (!PromotionPlan.isStandby(state)) {
      throw new ToolFailure(PromotionPlan.whyNoStandby(state));
    }
    boolean passes =
        check("all partitions accept appends", () -> site.checkBesideCopier(Site::requireWritable));
    if (passes) {
      passes =
          check(
              "the last point is whole and recent",
              () -> {
                PromotionPlan plan = PromotionPlan.of(site);
                plan.require(kept, false);
                point.accept(plan);
              });
      passes &=
          check("this user may promote", () -> site.checkBesideCopier(Drill::requirePermissions));
    }
    passes &= check("the copier's last report has no trouble", () -> require(state.trouble()));
    passes &=
        check(
            "no switch or promotion is unfinished",
            () ->
                require(state.role() == Role.STANDBY ? "" : "the role is " + state.role().label()));
    return passes;
  }

  private boolean check(String what, Runnable test) {
    try {
      test.run();
    } catch (ToolFailure failure) {
      results.accept(what, failure);
      return false;
    }
    results.accept(what, null);
    return true;
  }

  private static void require(String fault) {
    if (!fault.isEmpty()) {
      throw new ToolFailure(fault);
    }
  }

  /// Sends the promotion's requests in forms that change nothing.
  private static void requirePermissions(Site site) {
    StandbyState state = site.state();
    site.store(state.next(Role.PROMOTING, site.holder(), state.source()), true);
    SortedMap<String, TopicDefinition> topics = site.topics();
    site.endpoint()
        .<SortedMap<TopicPartition, List<DescribeProducersResponse.ProducerState>>>ask(
            (one, reply) ->
                one.describeProducers(TopicDefinition.partitionsOf(topics.values()), reply));
    Map<String, SortedMap<String, @Nullable String>> unchanged = new TreeMap<>();
    topics.keySet().forEach(name -> unchanged.put(name, new TreeMap<>()));
    if (!unchanged.isEmpty()) {
      site.endpoint()
          .<AlterConfigsResourceResponse>ask(
              (one, reply) -> one.validating().configs().alterTopics(unchanged, reply));
    }
    // Empty appends in the copier's epoch change nothing, and fence nobody.
    try (var same = site.join(state)) {
      same.fence(topics.values());
    }
  }
}
