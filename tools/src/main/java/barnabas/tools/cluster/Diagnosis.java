package barnabas.tools.cluster;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Sizes;
import barnabas.process.text.LauncherName;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The checks of `doctor` on the brokers' limits, disks, clocks and settings. Each gives its
/// warnings.
record Diagnosis(List<BrokerFacts> brokers) {
  private static final int OPEN_FILES_MIN = 8_192;
  private static final int FREE_PERCENT_MIN = 10;
  private static final long CLOCK_SKEW_MS_MAX = 1_000;

  /// The configs that change what happens to a topic, depending on which broker leads it.
  private static final List<String> COMMON_KEYS =
      List.of(
          "authorizer.class.name",
          "allow.everyone.if.no.acl.found",
          "auto.create.topics.enable",
          "default.replication.factor",
          "log.cleanup.policy",
          "log.retention.bytes",
          "log.retention.hours",
          "log.retention.minutes",
          "log.retention.ms",
          "message.max.bytes",
          "num.partitions",
          "sasl.oauthbearer.groups.claim.name",
          "super.users");

  /// The measurement of each check that passes.
  Map<String, String> measurements(int partitionCount) {
    if (brokers.isEmpty()) {
      return Map.of();
    }
    return Map.of(
        "health",
        Counts.of(brokers.size(), "broker") + " up, " + Counts.partitions(partitionCount),
        "releases",
        brokers.getFirst().release(),
        "limits",
        "heap %s, open files %s"
            .formatted(
                range(brokers.stream().map(BrokerFacts::heapBytesMax), Sizes::format),
                range(brokers.stream().map(one -> (long) one.openFilesMax()), Long::toString)),
        "disks",
        "free: "
            + range(
                brokers.stream()
                    .flatMap(one -> one.disks().stream())
                    .map(BrokerFacts.Disk::usableBytes),
                Sizes::format),
        "clocks",
        range(brokers.stream().map(one -> Math.abs(one.clockAheadMs())), Long::toString)
            + " ms from this machine's",
        "settings",
        COMMON_KEYS.size() + " compared between brokers, no risky value",
        "imports",
        "none is unfinished",
        "store",
        "the brokers can use it");
  }

  List<String> ofReleases() {
    List<String> warnings = new ArrayList<>(differing("the release", BrokerFacts::release));
    if (warnings.isEmpty() && brokers.stream().anyMatch(BrokerFacts::awaitsFinalize)) {
      warnings.add(LauncherName.in("The upgrade is not finalized: './barnabas cluster finalize'."));
    }
    return warnings;
  }

  List<String> ofLimits() {
    List<String> warnings = new ArrayList<>();
    for (BrokerFacts broker : brokers) {
      if (broker.openFilesMax() >= 0 && broker.openFilesMax() < OPEN_FILES_MIN) {
        warnings.add(
            "Broker %d may open only %d files, which limits its connections and partitions: raise ulimit -n."
                .formatted(broker.id(), broker.openFilesMax()));
      }
    }
    LongSummaryStatistics heaps =
        brokers.stream()
            .mapToLong(BrokerFacts::heapBytesMax)
            .filter(bytes -> bytes > 0)
            .summaryStatistics();
    if (heaps.getCount() > 1 && heaps.getMin() < heaps.getMax() / 4 * 3) {
      warnings.add(
          "The heaps range from %s to %s, and the controller's decides how many partitions all must hold."
              .formatted(Sizes.format(heaps.getMin()), Sizes.format(heaps.getMax())));
    }
    return warnings;
  }

  List<String> ofDisks() {
    List<String> warnings = new ArrayList<>();
    for (BrokerFacts broker : brokers) {
      for (BrokerFacts.Disk disk : broker.disks()) {
        if (disk.usableBytes() < disk.totalBytes() / 100 * FREE_PERCENT_MIN) {
          warnings.add(
              "Broker %d has %s of %s free in %s."
                  .formatted(
                      broker.id(),
                      Sizes.format(disk.usableBytes()),
                      Sizes.format(disk.totalBytes()),
                      disk.path()));
        }
      }
    }
    return warnings;
  }

  List<String> ofClocks() {
    return brokers.stream()
        .filter(broker -> Math.abs(broker.clockAheadMs()) > CLOCK_SKEW_MS_MAX)
        .map(
            broker ->
                "The clock of broker %d is %s %s this machine's."
                    .formatted(
                        broker.id(),
                        Durations.format(Math.abs(broker.clockAheadMs()) / 1e3),
                        broker.clockAheadMs() > 0 ? "ahead of" : "behind"))
        .toList();
  }

  List<String> ofSettings() {
    List<String> warnings = new ArrayList<>();
    for (String key : COMMON_KEYS) {
      warnings.addAll(differing(key, broker -> broker.configs().getOrDefault(key, "unset")));
    }
    warn(
        warnings,
        "unclean.leader.election.enable",
        "true"::equalsIgnoreCase,
        "an election may lose acknowledged records");
    warn(
        warnings,
        "log.flush.interval.messages",
        value -> !value.equals("1"),
        "a power cut may lose acknowledged records");
    warn(
        warnings,
        "allow.insecure.public.listener",
        "true"::equalsIgnoreCase,
        "other machines may connect without authentication");
    long withRack =
        brokers.stream()
            .filter(broker -> !broker.configs().getOrDefault("broker.rack", "").isEmpty())
            .count();
    if (withRack > 0 && withRack < brokers.size()) {
      warnings.add("Only some brokers have broker.rack.");
    }
    return warnings;
  }

  /// @param values negative if unknown
  private static String range(Stream<Long> values, LongFunction<String> format) {
    List<String> known =
        values.filter(value -> value >= 0).sorted().map(format::apply).distinct().toList();
    return known.isEmpty()
        ? "unknown"
        : known.getFirst() + (known.size() == 1 ? "" : " to " + known.getLast());
  }

  private void warn(List<String> warnings, String key, Predicate<String> isRisky, String risk) {
    brokers.stream()
        .filter(broker -> broker.configs().get(key) instanceof String value && isRisky.test(value))
        .findFirst()
        .ifPresent(
            broker ->
                warnings.add(
                    "With %s=%s, as on broker %d, %s."
                        .formatted(key, broker.configs().get(key), broker.id(), risk)));
  }

  private List<String> differing(String what, Function<BrokerFacts, String> value) {
    Map<String, List<Integer>> byValue =
        brokers.stream()
            .collect(
                Collectors.groupingBy(
                    value, TreeMap::new, Collectors.mapping(BrokerFacts::id, Collectors.toList())));
    return byValue.size() < 2
        ? List.of()
        : List.of(
            "The brokers differ in %s: %s."
                .formatted(
                    what,
                    byValue.entrySet().stream()
                        .map(each -> each.getKey() + " on " + each.getValue())
                        .collect(Collectors.joining("; "))));
  }
}
