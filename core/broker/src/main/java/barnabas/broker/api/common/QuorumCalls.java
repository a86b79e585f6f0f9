package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Control;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.Command;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.quorum.QuorumStatus;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The way from the handlers of one loop to the metadata quorum and back. Owned by that loop.
public record QuorumCalls(Loop loop, Control control) {
  private static final int STATUS_TIMEOUT_MS = 1_000;

  /// Answers a request from the leader's view of the quorum, or from this node's if none answers.
  public void describe(
      RequestContext context, BiFunction<QuorumStatus, ClusterImage, ResponseMessage> response) {
    this.<View>ask(
        context,
        (metadata, back) ->
            metadata.quorum(
                STATUS_TIMEOUT_MS, status -> back.accept(new View(status, metadata.image()))),
        view -> context.answer(response.apply(view.status, view.image)));
  }

  /// Checks whom a request names, then has the change made.
  ///
  /// @param clusterId null for any
  /// @param change runs on the quorum's loop
  public void changeVoter(
      RequestContext context,
      @Nullable String clusterId,
      int voterId,
      Uuid directoryId,
      BiConsumer<Metadata, Consumer<@Nullable Refusal>> change,
      Consumer<Verdict> answer) {
    ask(
        context,
        (metadata, back) -> {
          Verdict checked = check(metadata.image().clusterId(), clusterId, voterId, directoryId);
          if (checked.refused()) {
            back.accept(checked);
          } else {
            change.accept(metadata, refusal -> back.accept(verdict(refusal)));
          }
        },
        answer);
  }

  public <A> void ask(
      RequestContext context, BiConsumer<Metadata, Consumer<A>> question, Consumer<A> answer) {
    control.ask(loop, question, given -> context.step(() -> answer.accept(given)));
  }

  private static Verdict check(
      String ownId, @Nullable String clusterId, int voterId, Uuid directoryId) {
    if (clusterId != null && !clusterId.equals(ownId)) {
      return new Verdict(ErrorCode.INCONSISTENT_CLUSTER_ID, "This is cluster " + ownId + ".");
    }
    return voterId < 0 || directoryId.isZero()
        ? new Verdict(ErrorCode.INVALID_REQUEST, "A voter needs a node id and a directory id.")
        : Verdict.NONE;
  }

  private static Verdict verdict(@Nullable Refusal refusal) {
    return refusal == null ? Verdict.NONE : new Verdict(refusal.code(), refusal.reason());
  }

  private record View(QuorumStatus status, ClusterImage image) {}

  /// See [ApiContext#submitIfAny].
  public <A> void submitIfAny(
      RequestContext context,
      List<?> things,
      Command<A> command,
      int timeoutMs,
      Consumer<A> answer) {
    if (things.isEmpty()) {
      answer.accept(command.refused(Verdict.NONE));
    } else {
      submit(context, command, timeoutMs, answer);
    }
  }

  /// Hands a command to the controller for a request, see [Control#submit].
  public <A> void submit(
      RequestContext context, Command<A> command, int timeoutMs, Consumer<A> answer) {
    control.submit(loop, command, timeoutMs, given -> context.step(() -> answer.accept(given)));
  }
}
