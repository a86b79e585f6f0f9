package barnabas.console.api;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.Lookups;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.deletion.PartitionAddition;
import barnabas.admin.facts.Activity;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetPlan.OffsetMove;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.api.OffsetChange.OffsetPreview;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The routes for topics.
final class TopicRoutes {
  /// @param silentBrokers those that did not answer in time, whose partitions are not counted
  record Topics(List<TopicRow> topics, List<Integer> silentBrokers) {}

  /// @param activity null if no broker has measured it yet
  record TopicRow(
      String name,
      boolean internal,
      int partitions,
      int replicas,
      int underReplicated,
      int offline,
      Activity.@Nullable TopicSummary activity) {}

  /// @param permissions what the user may do with it
  record TopicDetails(
      String name,
      String id,
      List<PartitionRow> partitions,
      Activity.TopicActivity activity,
      List<Operation> permissions) {}

  /// The leader and the offsets are null while it is offline.
  record PartitionRow(
      int partition,
      @Nullable Integer leader,
      List<Integer> replicas,
      List<Integer> inSync,
      @Nullable Long firstOffset,
      @Nullable Long endOffset) {}

  /// The cluster's defaults apply to what is not given.
  record NewTopic(
      String name,
      @Nullable Integer partitions,
      @Nullable Integer replicas,
      @Nullable Map<String, String> settings) {}

  /// @param partitions the new total
  /// @param settings null restores a default
  /// @param force whether the change may delete records, move keys, or let groups skip records
  record TopicChange(
      @Nullable Integer partitions,
      @Nullable Map<String, @Nullable String> settings,
      @Nullable Boolean force) {}

  /// @param confirm the topic's name
  /// @param force whether to delete a topic that a service, a hold or a queue needs
  record TopicDeletion(@Nullable String confirm, @Nullable Boolean force) {}

  /// @param previewed the moves of a preview; records beyond these are kept
  /// @param confirm the topic's name; without it, nothing is deleted
  /// @param force whether to delete records that a service, a hold or a queue needs
  record Trim(
      @Nullable List<Integer> partitions,
      OffsetChange.Target to,
      @Nullable String value,
      @Nullable List<OffsetMove> previewed,
      @Nullable String confirm,
      @Nullable Boolean force) {}

  private TopicRoutes() {}

  static void addTo(Routes routes) {
    routes.reads("GET topics", "Lists the topics.", Topics.class, TopicRoutes::list);
    routes.changes("POST topics", "Creates a topic.", NewTopic.class, TopicRoutes::create);
    routes.reads(
        "GET topics/{topic}",
        "Describes a topic.",
        Period.class,
        TopicDetails.class,
        TopicRoutes::describe);
    routes.changes(
        "PATCH topics/{topic}",
        "Adds partitions, or changes settings.",
        TopicChange.class,
        TopicRoutes::change);
    routes.changes(
        "DELETE topics/{topic}",
        "Deletes a topic with its records.",
        TopicDeletion.class,
        TopicRoutes::delete);
    routes.changes(
        "POST topics/{topic}/trim",
        "Previews or, with confirm, deletes the oldest records.",
        Trim.class,
        OffsetPreview.class,
        TopicRoutes::trim);
  }

  /// Also those of the registry, SQL and Connect.
  static boolean isInternal(String topic) {
    return topic.startsWith("_") || InternalTopic.isOfService(topic);
  }

  private static Topics list(Call call) {
    Activity.TopicList activity = call.user().activity().topics();
    return new Topics(
        call.user().topics().map(topic -> row(topic, activity.byName().get(topic.name()))).toList(),
        activity.silentBrokers());
  }

  private static TopicRow row(Topic topic, Activity.@Nullable TopicSummary activity) {
    int underReplicated = 0;
    int offline = 0;
    for (PartitionState partition : topic.partitions()) {
      offline += partition.leaderless() ? 1 : 0;
      underReplicated +=
          !partition.leaderless() && partition.isr().size() < partition.settledReplicas() ? 1 : 0;
    }
    return new TopicRow(
        topic.name(),
        isInternal(topic.name()),
        topic.partitions().size(),
        topic.replicationFactor(),
        underReplicated,
        offline,
        activity);
  }

  private static TopicDetails describe(Call call, Period period) {
    Topology.Topic topic = call.user().topic(call.path("topic"));
    Map<TopicPartition, Long> firsts =
        Lookups.offsets(call.admin(), Lookups.online(topic), Admin.EARLIEST);
    Map<TopicPartition, Long> ends =
        Lookups.offsets(call.admin(), Lookups.online(topic), Admin.LATEST);
    List<PartitionRow> rows = new ArrayList<>();
    for (Topology.Partition one : topic.partitions()) {
      var name = new TopicPartition(topic.name(), one.index());
      Integer leader = one.leaderId() == Topology.NO_LEADER ? null : one.leaderId();
      rows.add(
          new PartitionRow(
              one.index(),
              leader,
              one.replicas(),
              one.inSyncReplicas(),
              firsts.get(name),
              ends.get(name)));
    }
    return new TopicDetails(
        topic.name(),
        topic.id().toString(),
        rows,
        call.user().activity().topic(topic.name(), period.sinceMs()),
        Api.permissions(call.user(), Resource.topic(topic.name())));
  }

  private static void create(Call call, NewTopic topic) {
    int partitions = positiveOrDefault("partitions", topic.partitions);
    var replicas = (short) Math.min(Short.MAX_VALUE, positiveOrDefault("replicas", topic.replicas));
    Map<String, String> settings = requireNonNullElse(topic.settings, Map.of());
    call.admin().createTopic(topic.name.strip(), partitions, replicas, settings);
  }

  /// Settings come first, since added partitions can't be taken back if a setting is refused.
  private static void change(Call call, TopicChange change) {
    String name = call.path("topic");
    PartitionAddition addition =
        change.partitions instanceof Integer total
            ? new PartitionAddition(call.admin(), call.user().topic(name), total)
            : null;
    if (addition != null) {
      ApiError.requireForce(change.force, addition::reasons);
    }
    if (change.settings != null && !change.settings.isEmpty()) {
      SettingRoutes.alter(call, ConfigAdmin.Resource.topic(name), change.settings, change.force);
    }
    if (addition != null) {
      addition.execute();
    }
  }

  private static void delete(Call call, TopicDeletion deletion) {
    String name = call.confirmed("topic", deletion.confirm);
    call.user().require(Operation.DELETE, Resource.topic(name));
    ApiError.requireForce(deletion.force, () -> checks(call).againstDeletion());
    call.admin().deleteTopic(name);
  }

  private static OffsetPreview trim(Call call, Trim trim) {
    String name = call.path("topic");
    OffsetPlan plan = new OffsetChange(name, trim.partitions, trim.to, trim.value).planTrim(call);
    if (trim.previewed != null) {
      plan = plan.withPreview(trim.previewed, Math::min);
    }
    if (trim.confirm != null) {
      call.confirmed("topic", trim.confirm);
      call.user().require(Operation.DELETE, Resource.topic(name));
      OffsetPlan confirmed = plan;
      ApiError.requireForce(trim.force, () -> checks(call).againstTrim(confirmed));
      plan.deleteRecords(call.admin());
    }
    return new OffsetPreview(plan.moves());
  }

  private static DeletionChecks checks(Call call) {
    return new DeletionChecks(call.admin(), call.user().topic(call.path("topic")));
  }

  private static int positiveOrDefault(String field, @Nullable Integer count) {
    if (count != null && count < 1) {
      throw ApiError.invalid("'" + field + "' must be at least 1.");
    }
    return count == null ? -1 : count;
  }
}
