package barnabas.sim.history;

import barnabas.sim.check.AcknowledgedIsReadable;
import barnabas.sim.check.AllOrNothing;
import barnabas.sim.check.AnswersInOrder;
import barnabas.sim.check.Checker;
import barnabas.sim.check.CommittedOffsets;
import barnabas.sim.check.CompactionKeeps;
import barnabas.sim.check.DamageIsNotServed;
import barnabas.sim.check.EpochsRise;
import barnabas.sim.check.GroupsMissNothing;
import barnabas.sim.check.HoldsAreKept;
import barnabas.sim.check.MembersStay;
import barnabas.sim.check.MetadataIsKept;
import barnabas.sim.check.NoDuplicates;
import barnabas.sim.check.NoStaleGeneration;
import barnabas.sim.check.NothingReadVanishes;
import barnabas.sim.check.OffsetsGoWithRecords;
import barnabas.sim.check.OneOwner;
import barnabas.sim.check.OneReader;
import barnabas.sim.check.OneValuePerOffset;
import barnabas.sim.check.OnlyCommittedIsRead;
import barnabas.sim.check.OnlyReadersCommit;
import barnabas.sim.check.OrderPerProducer;
import barnabas.sim.check.ReadersGoForward;
import barnabas.sim.check.RealTimeOrder;
import barnabas.sim.check.StateSurvivesRestart;
import barnabas.sim.check.SumsAreConserved;
import barnabas.sim.check.Topics;
import barnabas.sim.check.WatermarksRise;
import java.util.List;
import java.util.stream.Stream;

/// Creates the checkers of a simulation.
public final class Checkers {
  private Checkers() {}

  public static List<Checker> all(Topics topics) {
    List<Checker> others =
        List.of(
            new OnlyCommittedIsRead(),
            new AllOrNothing(topics),
            new SumsAreConserved(),
            new OffsetsGoWithRecords(topics),
            new OneValuePerOffset(topics),
            new NoDuplicates(topics),
            new OrderPerProducer(topics),
            new RealTimeOrder(topics),
            new ReadersGoForward(topics),
            new WatermarksRise(topics),
            new AcknowledgedIsReadable(topics),
            new NothingReadVanishes(topics),
            new DamageIsNotServed(topics),
            new CompactionKeeps(topics),
            new AnswersInOrder(),
            new CommittedOffsets(topics),
            new HoldsAreKept(topics),
            new GroupsMissNothing(topics),
            new MetadataIsKept(),
            new StateSurvivesRestart(topics));
    return Stream.concat(others.stream(), ofMembership().stream()).toList();
  }

  public static List<Checker> ofMembership() {
    return List.of(
        new NoStaleGeneration(),
        new OneOwner(),
        new OneReader(),
        new OnlyReadersCommit(),
        new EpochsRise(),
        new MembersStay());
  }
}
