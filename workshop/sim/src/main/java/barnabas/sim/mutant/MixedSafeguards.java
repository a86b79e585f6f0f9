package barnabas.sim.mutant;

import static barnabas.sim.mutant.Mutation.gives;
import static barnabas.sim.mutant.Mutation.leavesOut;
import static barnabas.sim.mutant.Safeguard.late;

import barnabas.sim.scenario.Seeds;
import java.util.List;
import java.util.stream.Stream;

/// Mutation tests of the safeguards that only a combination of features needs.
final class MixedSafeguards {
  private static final String SHARE = "broker.share.";

  private MixedSafeguards() {}

  static List<Safeguard> all() {
    return Stream.of(
            late(
                "sync the open segments of a flush",
                leavesOut("log.cache.Flush", "performAll", "sync", null)),
            late("keep the records of a hold", gives("log.retention.Hold", "keeps", 0)),
            late(
                "revoke a hold's offset before a lower one is acknowledged",
                gives("coordinator.hold.HeldOffsets$Released", "exceeds", 0)),
            late(
                "validate a consumer's position",
                gives("client.FetchPosition", "epochToValidate", -1)),
            late(
                "compare the survivors' logs after a recovery",
                gives("metadata.image.LastKnownElr", "hasAllReports", 1)),
            late(
                "rewind a queue to where the logs diverge",
                gives(SHARE + "PositionEpochs", "diverged", 0)),
            late(
                "deliver no deleted record from the cache",
                leavesOut(SHARE + "Dispatcher", "fill", "logStartOffset", 0)))
        .map(each -> each.in(Seeds.MIXED))
        .toList();
  }
}
