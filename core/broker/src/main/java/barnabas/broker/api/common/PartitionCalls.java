package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs one call on many partitions and collects the results, with one message to each other loop
/// and one back. Owned by the calling loop.
public final class PartitionCalls<A> {
  private final Shard asking;
  private final RequestContext context;
  private final A unknown;
  private final A elsewhere;
  private final A failed;
  private final Consumer<List<A>> done;
  private final List<@Nullable A> answers = new ArrayList<>();
  private final List<Batch> batches = new ArrayList<>(1);
  private int open = 1;

  /// @param context the request that asks
  /// @param refused makes the answer for a partition that can't be asked
  /// @param done receives the results in the order of the calls
  public PartitionCalls(
      Shard asking,
      RequestContext context,
      Function<ErrorCode, A> refused,
      Consumer<List<A>> done) {
    this.asking = asking;
    this.context = context;
    this.unknown = refused.apply(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    this.elsewhere = refused.apply(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.failed = refused.apply(ErrorCode.UNKNOWN_SERVER_ERROR);
    this.done = done;
  }

  /// The same result for every call.
  public static <A> List<A> forAll(A answer) {
    return Collections.nCopies(Integer.MAX_VALUE, answer);
  }

  /// Sets the next call's result without calling a partition.
  public void answer(A answer) {
    answers.add(answer);
  }

  /// Adds a call to a partition; its result is an error if the partition does not exist.
  public void ask(@Nullable Topic topic, int index, BiConsumer<Partition, Consumer<A>> question) {
    if (topic != null && asking.promoted().withholds(topic, index, context.clientId())) {
      answers.add(elsewhere);
      return;
    }
    askOwner(
        topic,
        index,
        (owner, answer) -> {
          Partition partition = owner.partition(Objects.requireNonNull(topic), index);
          if (partition == null) {
            answer.accept(elsewhere);
          } else {
            question.accept(partition, answer);
          }
        });
  }

  /// The same for the loop on which the partition is, or would be if this broker held it.
  public void askOwner(@Nullable Topic topic, int index, BiConsumer<Shard, Consumer<A>> question) {
    if (topic == null || index < 0 || index >= topic.partitions().size()) {
      answers.add(unknown);
      return;
    }
    int slot = answers.size();
    answers.add(null);
    open++;
    batchFor(asking.owner(topic.id(), index)).calls.add(new Call<>(slot, topic, index, question));
  }

  /// Sends the calls; `done` runs once all are answered.
  public void go() {
    for (Batch batch : batches) {
      asking.send(batch.owner, batch::ask);
    }
    arrived();
  }

  private Batch batchFor(Shard owner) {
    for (Batch batch : batches) {
      if (batch.owner == owner) {
        return batch;
      }
    }
    Batch batch = new Batch(owner);
    batches.add(batch);
    return batch;
  }

  private void arrived() {
    open--;
    if (open == 0) {
      List<A> all = new ArrayList<>(answers.size());
      for (A answer : answers) {
        all.add(Objects.requireNonNull(answer, "a partition call completed without a result"));
      }
      context.step(() -> done.accept(all));
    }
  }

  /// The calls to one loop. Handed over to that loop.
  private final class Batch {
    private final Shard owner;
    private final List<Call<A>> calls = new ArrayList<>();
    private final List<Given<A>> given = new ArrayList<>();

    Batch(Shard owner) {
      this.owner = owner;
    }

    void ask() {
      for (Call<A> call : calls) {
        ask(call);
      }
    }

    private void ask(Call<A> call) {
      try {
        call.question.accept(owner, answer -> give(call.slot, answer));
      } catch (RuntimeException bug) {
        owner.bugs().report("asking " + call.topic.name() + "-" + call.index, bug);
        give(call.slot, failed);
      }
    }

    private void give(int slot, A answer) {
      given.add(new Given<>(slot, answer));
      if (given.size() == calls.size()) {
        owner.send(asking, this::deliver);
      }
    }

    private void deliver() {
      for (Given<A> each : given) {
        answers.set(each.slot, each.answer);
        arrived();
      }
    }
  }

  private record Call<A>(
      int slot, Topic topic, int index, BiConsumer<Shard, Consumer<A>> question) {}

  private record Given<A>(int slot, A answer) {}
}
