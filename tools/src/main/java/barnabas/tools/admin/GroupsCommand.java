package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.offsets.Eviction;
import barnabas.admin.offsets.GroupDescription;
import barnabas.admin.offsets.OpenTransactions;
import barnabas.admin.text.ToolFailure;
import barnabas.client.GroupAdmin;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.ListGroupsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists and describes groups, and deletes groups, offsets and members.
@Command(
    name = "groups",
    addMethodSubcommands = false,
    description = "Lists and describes consumer groups and resets their offsets.",
    footer = {
      "  ./barnabas groups list",
      "  ./barnabas groups describe delays --trend 10",
      "  ./barnabas groups reset delays --topic flights --to-earliest",
      "  ./barnabas groups reset delays --topic flights --to-time 2001-01-10T00:00:00Z --execute",
      "  ./barnabas groups delete delays"
    })
public record GroupsCommand(Terminal terminal) {

  private static final int TREND_SECONDS_MAX = 3600;

  @Command(
      description = "Lists the groups.",
      footer = {"  ./barnabas groups list", "  ./barnabas groups list --state Empty --json"})
  void list(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              completionCandidates = GroupStates.class,
              description = "Only those in this state: ${COMPLETION-CANDIDATES}.")
          @Nullable String state,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    if (state != null) {
      GroupStates.check(state);
    }
    try (var admin = here.admin()) {
      var table = new Table("GROUP", "STATE", "PROTOCOL", "TYPE");
      admin.groups().stream()
          .filter(group -> state == null || state.equalsIgnoreCase(group.groupState()))
          .sorted(Comparator.comparing(ListGroupsResponse.ListedGroup::groupId))
          .forEach(
              group ->
                  table.add(
                      group.groupId(),
                      group.groupState(),
                      Table.orNull(group.protocolType()),
                      Table.orNull(group.groupType())));
      table.print(terminal.out(), json);
      Lookups.warnIfOffline(admin, OpenTransactions.OFFSETS_TOPIC, terminal::message);
    }
  }

  @Command(
      description = {
        "Shows a group's committed offsets, lag and members.",
        "With --trend, samples twice and shows whether the lag grows and when it will be gone."
      },
      footer = {
        "  ./barnabas groups describe delays",
        "  ./barnabas groups describe delays --trend 10",
        "  ./barnabas groups describe delays --json | jq .lag"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = "GROUP") String group,
      @Option(
              names = "--trend",
              converter = Units.Seconds.class,
              paramLabel = "SECONDS",
              description =
                  "Seconds between samples; use more than the group's commit interval, which is often"
                      + " 5.")
          @Nullable Integer trendSeconds,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    if (trendSeconds != null && (trendSeconds < 1 || trendSeconds > TREND_SECONDS_MAX)) {
      throw ToolFailure.usage("--trend: give 1 to " + TREND_SECONDS_MAX + " seconds");
    }
    try (var admin = here.admin()) {
      var report = new GroupReport(admin, GroupDescription.existing(admin, group));
      if (trendSeconds != null) {
        describeTrend(admin, report, group, trendSeconds, json);
      } else if (json) {
        terminal.println(Json.of(report.object()));
      } else {
        terminal.println(group + "  " + report.summary());
        report.progress().printSection(terminal.out());
        report.members().printSection(terminal.out());
        report.rebalances(false).printSection(terminal.out());
        warnOfOffsetsBeyondEnd(report, group);
      }
    }
  }

  private void warnOfOffsetsBeyondEnd(GroupReport report, String group) {
    List<TopicPartition> beyond = report.beyondEnd();
    if (!beyond.isEmpty()) {
      String more = beyond.size() == 1 ? "" : " and %d more".formatted(beyond.size() - 1);
      terminal.message(
          ("groups describe: the offset of %s%s is beyond the end: a reader skips records or"
                  + " reads them again, as its auto.offset.reset says; './barnabas groups"
                  + " reset %s --all-topics --shift-by=0 --execute' brings such offsets to"
                  + " the end")
              .formatted(beyond.getFirst(), more, group));
    }
  }

  private void describeTrend(
      BlockingAdmin admin, GroupReport report, String group, int seconds, boolean json) {
    SortedMap<TopicPartition, LagTrend.Sample> before = report.samples();
    long begunNanos = System.nanoTime();
    admin.pause(seconds * 1000L);
    report.refresh();
    double passed = (System.nanoTime() - begunNanos) / 1e9;
    LagTrend sum = report.sum(before, passed);
    Table trend = report.trend(before, passed, json);
    if (json) {
      Map<String, @Nullable Object> object = report.object();
      object.put("trend", sum.direction());
      object.put("caughtUpIn", sum.secondsLeft());
      object.put("partitions", trend.objects());
      terminal.println(Json.of(object));
      return;
    }
    String left = GroupReport.left(sum);
    String where = left == null ? "" : ", caught up in " + left;
    String still = sum.lag() > 0 && sum.readPerSecond() == 0 ? ", no commit meanwhile" : "";
    String outlook = sum.lag() < 0 ? "" : ", " + sum.direction() + where + still;
    terminal.println(group + "  " + report.summary() + outlook);
    trend.printSection(terminal.out());
    warnOfOffsetsBeyondEnd(report, group);
  }

  @Command(
      description = "Deletes groups without members, with their offsets.",
      footer = "  ./barnabas groups delete delays routes")
  void delete(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @Parameters(paramLabel = "GROUP", arity = "1..*") List<String> groups) {
    try (var admin = here.admin()) {
      force.check(
          terminal,
          here.dryRun,
          () -> DeletionChecks.againstGroupDeletion(admin, groups.toArray(String[]::new)));
      var absent = new ArrayList<String>();
      for (String group : new LinkedHashSet<>(groups)) {
        if (!admin.deleteGroup(group)) {
          absent.add(group);
        } else {
          terminal.result("deleted " + group, Map.of("group", group));
        }
      }
      if (!absent.isEmpty()) {
        throw new ToolFailure(
            "there is no such group: %s; './barnabas groups list' shows the groups"
                .formatted(String.join(", ", absent)));
      }
    }
  }

  @Command(
      name = "forget",
      description = "Deletes a group's offsets for topics that none of its members reads.",
      footer = {
        "  ./barnabas groups forget delays --topic flights-2001",
        "  ./barnabas groups forget delays --topic flights --partition 3"
      })
  void forget(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @Parameters(paramLabel = "GROUP") String group,
      @Option(
              names = "--topic",
              paramLabel = "TOPIC",
              required = true,
              description = "The offsets of this topic. May be repeated.")
          List<String> topics,
      @Mixin PartitionChoice partitions) {
    try (var admin = here.admin()) {
      GroupDescription.existing(admin, group);
      SortedMap<TopicPartition, Long> gone = Lookups.committedOffsets(admin, group);
      gone.keySet()
          .removeIf(one -> !topics.contains(one.topic()) || !partitions.has(one.partition()));
      if (gone.isEmpty()) {
        throw new ToolFailure(group + " has no such offsets");
      }
      force.check(
          terminal,
          here.dryRun,
          () ->
              DeletionChecks.of(
                      admin,
                      Lookups.topics(
                          admin,
                          gone.keySet().stream().map(TopicPartition::topic).distinct().toList())
                          .stream())
                  .flatMap(each -> each.againstForgetting(group).stream())
                  .toList());
      admin.<String>apply((one, reply) -> one.groups().deleteOffsets(group, gone.keySet(), reply));
      gone.forEach(
          (partition, offset) ->
              terminal.result(
                  "forgot " + partition + " at " + offset,
                  Map.of(
                      "topic",
                      partition.topic(),
                      "partition",
                      partition.partition(),
                      "offset",
                      offset)));
    }
  }

  /// The members to remove.
  static final class MemberChoice {
    @Option(names = "--member", paramLabel = "ID", description = "This member; repeatable.")
    @Nullable List<String> members;

    @Option(
        names = "--instance",
        paramLabel = "ID",
        description = "The static member of this group.instance.id; repeatable.")
    @Nullable List<String> instances;

    @Option(names = "--all", description = "All of them.")
    boolean all;
  }

  @Command(
      name = "evict",
      description = {
        "Removes members from a group, such as a static one whose process will not return.",
        "A member that is still running rejoins."
      },
      footer = {
        "  ./barnabas groups evict delays --instance kiosk-7",
        "  ./barnabas groups evict delays --all"
      })
  void evict(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "GROUP") String group,
      @ArgGroup(exclusive = true, multiplicity = "1") MemberChoice whom) {
    try (var admin = here.admin()) {
      List<GroupAdmin.Leaver> leavers = leavers(GroupDescription.existing(admin, group), whom);
      if (leavers.isEmpty()) {
        throw new ToolFailure(
            "%s has no such member; './barnabas groups describe %s' shows them"
                .formatted(group, group));
      }
      var listed =
          admin.groups().stream()
              .filter(each -> each.groupId().equals(group))
              .findFirst()
              .orElseThrow(() -> new ToolFailure("no broker lists the group " + group + " now"));
      new Eviction(admin, "evicted by hand").of(listed, leavers);
      leavers.forEach(
          one -> terminal.result("evicted " + one.memberId(), Map.of("member", one.memberId())));
    }
  }

  private static List<GroupAdmin.Leaver> leavers(GroupDescription facts, MemberChoice whom) {
    var leavers = new ArrayList<GroupAdmin.Leaver>();
    for (GroupDescription.Member one : facts.members()) {
      boolean meant =
          whom.all
              || (whom.members != null && whom.members.contains(one.id()))
              || (whom.instances != null && whom.instances.contains(one.instance()));
      if (meant) {
        leavers.add(new GroupAdmin.Leaver(one.id(), one.instance()));
      }
    }
    return leavers;
  }
}
