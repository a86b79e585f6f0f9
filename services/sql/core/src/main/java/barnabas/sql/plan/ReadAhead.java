package barnabas.sql.plan;

import barnabas.application.Received;
import barnabas.sql.topic.ChunkDecoder;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decodes a backlog and runs the steps before the first stage, on any thread.
///
/// The reader's thread runs the steps itself for a record that several inputs read, or that is too
/// large for an [EvaluatedChunk].
final class ReadAhead implements ChunkDecoder<InputRecord> {
  private final List<Flow.Input> inputs;
  private final @Nullable Supplier<List<Flow.Input>> copies;

  /// Each chunk borrows a copy of the inputs, since expressions are not thread-safe.
  private final Queue<List<Flow.Input>> idleCopies = new ConcurrentLinkedQueue<>();

  /// @param copies null if records are only decoded
  ReadAhead(List<Flow.Input> inputs, @Nullable Supplier<List<Flow.Input>> copies) {
    this.inputs = inputs;
    this.copies = copies;
  }

  @Override
  public Chunk<InputRecord> decode(List<Received> records, long bytesMax) {
    List<Flow.Input> copy = idleCopies.poll();
    if (copy == null && copies != null) {
      copy = copies.get();
    }
    var chunk = new EvaluatedChunk(records.getFirst().partition(), records.size(), bytesMax);
    Event.Step step = copy == null ? null : onlyStep(copy, records.getFirst());
    try {
      while (!chunk.isFull()) {
        chunk.add(DecodedRecord.of(inputs, records.get(chunk.size())), step);
      }
    } catch (RuntimeException _) {
      // The reader's thread repeats this record when it has its turn, and gets the failure then.
    }
    if (copy != null) {
      idleCopies.add(copy);
    }
    return new Chunk<>(chunk.size(), chunk::get);
  }

  /// Null if several inputs read the record.
  private static Event.@Nullable Step onlyStep(List<Flow.Input> inputs, Received record) {
    List<Flow.Input> reading =
        inputs.stream().filter(input -> input.topic().equals(record.partition().topic())).toList();
    return reading.size() == 1 ? reading.getFirst().next() : null;
  }
}
