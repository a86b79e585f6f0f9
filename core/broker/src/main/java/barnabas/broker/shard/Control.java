package barnabas.broker.shard;

import barnabas.metadata.Metadata;
import barnabas.metadata.command.Command;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The way from a loop to the cluster's metadata and back. Immutable.
public final class Control {
  private final Loop quorumLoop;
  private final Metadata metadata;
  private final List<Loop> loops;

  /// @param loops all that follow the cluster's metadata
  public Control(Loop quorumLoop, Metadata metadata, List<Loop> loops) {
    this.quorumLoop = quorumLoop;
    this.metadata = metadata;
    this.loops = List.copyOf(loops);
  }

  /// Hands a command to the controller. The answer comes on the asking loop, after the change that
  /// it speaks of is known on all loops: a topic that was made is there on whatever connection its
  /// producer comes next.
  ///
  /// @param timeoutMs how long the answer may take
  public <A> void submit(Loop asking, Command<A> command, int timeoutMs, Consumer<A> answer) {
    this.<A>ask(
        asking,
        (asked, back) ->
            asked.submit(command, timeoutMs, given -> onceAllFollow(() -> back.accept(given))),
        answer);
  }

  /// Puts a question on the quorum's loop. The answer comes on the asking loop, behind all changes
  /// of the image that came before it.
  public <A> void ask(Loop asking, BiConsumer<Metadata, Consumer<A>> question, Consumer<A> answer) {
    quorumLoop.post(
        () -> question.accept(metadata, given -> asking.post(() -> answer.accept(given))));
  }

  /// Runs a task on the quorum's loop once all loops have taken in what was posted to them so far.
  private void onceAllFollow(Runnable task) {
    Answers.<Loop, Loop>all(
        loops,
        (loop, followed) -> loop.post(() -> quorumLoop.post(() -> followed.accept(loop))),
        _ -> task.run());
  }
}
