package barnabas.sim.check;

import barnabas.wire.ErrorCode;
import java.util.List;

final class CommittedOffsetsTest extends CheckerTest {
  CommittedOffsetsTest() {
    super("committed offsets never regress", CommittedOffsets::new);
  }

  @Override
  List<Told> good() {
    return List.of(
        reported(
            "the last commit is seen",
            s -> {
              committed(s, 5);
              committed(s, 9);
              seen(s, 9);
            }),
        reported(
            "a commit may go back by itself",
            s -> {
              committed(s, 9);
              committed(s, 5);
              seen(s, 5);
            }),
        reported(
            "a commit under way is seen before its answer",
            s -> {
              committed(s, 5);
              s.talk().commits(9);
              seen(s, 9);
            }),
        reported(
            "or not seen yet",
            s -> {
              committed(s, 5);
              s.talk().commits(9);
              seen(s, 5);
            }),
        reported(
            "a commit without an answer takes effect late",
            s -> {
              s.talk().commits(9);
              committed(s, 5);
              seen(s, 5);
              seen(s, 9);
            }),
        reported(
            "who asked before the commit ended gets the one before",
            s -> {
              committed(s, 5);
              var asked = s.talk().asksForOffset();
              committed(s, 9);
              asked.offsetIs(5);
            }),
        reported(
            "the end has what was committed",
            s -> {
              committed(s, 5);
              s.checker().ended(Scene.committed(5));
            }),
        reported("nobody has committed", s -> seen(s, -1)));
  }

  @Override
  List<Told> bad() {
    return List.of(
        reported(
            "a commit is forgotten",
            s -> {
              committed(s, 5);
              seen(s, -1);
            }),
        reported(
            "an older commit is back",
            s -> {
              committed(s, 5);
              committed(s, 9);
              seen(s, 5);
            }),
        reported(
            "nobody ever committed that",
            s -> {
              committed(s, 5);
              seen(s, 6);
            }),
        reported(
            "a refused commit took effect",
            s -> {
              committed(s, 5);
              s.talk().commits("m", 1, 9).committed(ErrorCode.ILLEGAL_GENERATION);
              seen(s, 9);
            }),
        reported(
            "the coordinator had gone and the commit comes back later",
            s -> {
              s.talk().commits(9).committed(ErrorCode.NOT_COORDINATOR);
              committed(s, 5);
              seen(s, 9);
            }),
        reported(
            "the end has an older commit",
            s -> {
              committed(s, 5);
              committed(s, 9);
              s.talk().asksForOffset();
              s.checker().ended(Scene.committed(5));
            }),
        reported(
            "the end knows nothing of the group",
            s -> {
              committed(s, 5);
              s.talk().asksForOffset();
              s.endsWithNothing();
            }));
  }

  private static void committed(Scene scene, long offset) {
    scene.talk().commits(offset).committed(ErrorCode.NONE);
  }

  private static void seen(Scene scene, long offset) {
    scene.talk().asksForOffset().offsetIs(offset);
  }
}
