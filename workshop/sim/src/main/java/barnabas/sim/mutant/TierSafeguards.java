package barnabas.sim.mutant;

import static barnabas.sim.mutant.Mutation.does;
import static barnabas.sim.mutant.Mutation.gives;
import static barnabas.sim.mutant.Safeguard.late;

import barnabas.sim.scenario.Seeds;
import java.util.List;
import java.util.stream.Stream;

/// Mutation tests of tiered storage. The first five break the rules for deleting objects (ADR 36).
final class TierSafeguards {
  private static final String JOB = "replica.tier.TierJob";
  private static final String TIERS = "replica.common.Tiers";
  private static final String REMOTE = "replica.remote.";

  private TierSafeguards() {}

  static List<Safeguard> all() {
    return Stream.of(
            late(
                "commit a manifest only onto its base",
                gives("metadata.command.AlterRemoteLogs", "isOutdated", 0)),
            late("delete only after the commit", does(JOB, "store", "store", "storeAndSweep")),
            late(
                "keep an upload whose commit has timed out",
                does(JOB, "submit", "repeatCommit", "deleteUpload")),
            late(
                "name no object of a decided number",
                does(REMOTE + "ManifestDraft", "newName", "number", "previousNumber")),
            late(
                "delete no object of an undecided number",
                gives(REMOTE + "RemoteSweep", "isDecided", 1)),
            late("delete only uploaded segments", gives(TIERS, "uploadedOffset", Long.MAX_VALUE)),
            late("don't lead behind the store", gives(TIERS, "isBehind", 0)),
            late(
                "upload only ended transactions",
                does(
                    "replica.tier.TierPolicy",
                    "stableOffset",
                    "lastStableOffset",
                    "ignoreTransactions")),
            late("check downloaded blocks", gives(REMOTE + "RemoteObject", "isIntact", 1)))
        .map(each -> each.from("tiered", Seeds.FIRST_TIERED))
        .toList();
  }
}
