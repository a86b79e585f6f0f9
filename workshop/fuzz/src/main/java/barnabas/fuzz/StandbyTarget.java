package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedBatches;
import barnabas.metadata.schema.StagedEntry;
import barnabas.metadata.schema.StagedGroup;
import barnabas.metadata.schema.StagedPoint;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;

/// Fuzzes a standby's state and the records of its staging topic. Each must be rejected, or survive
/// a round trip.
final class StandbyTarget implements Target {
  @Override
  public List<byte[]> seeds() {
    var source = new StandbyState.Source("id", "east:9092", "--topics\ta*", "--no-users");
    var topic = StagedPoint.CoveredTopic.DEFAULT.withEndOffsets(List.of(5L, 7L));
    return List.of(
        StandbyState.NONE.next(StandbyState.Role.STANDBY, "a", source).text().getBytes(UTF_8),
        encode(StagedBatches.DEFAULT.withBatches(UTF_8.encode("batches"))),
        encode(new StagedGroup("g", true, List.of(StagedGroup.StagedOffset.DEFAULT), List.of())),
        encode(StagedPoint.DEFAULT.withTopics(List.of(topic)).withIncarnations(List.of(1L))));
  }

  @Override
  public boolean run(byte[] input) {
    // An entry begins with its kind, and a state with a letter.
    return input.length > 0 && input[0] < 'A' ? entry(input) : state(new String(input, UTF_8));
  }

  private static boolean state(String text) {
    StandbyState state;
    try {
      state = StandbyState.parse(text);
    } catch (IllegalArgumentException _) {
      return false;
    }
    Invariants.require(
        StandbyState.parse(state.text()).equals(state), "a state survives a round trip");
    return true;
  }

  private static boolean entry(byte[] input) {
    StagedEntry entry;
    try {
      entry = StagedEntry.read(new Reader(ByteBuffer.wrap(input)));
    } catch (MalformedMessageException _) {
      return false;
    }
    Invariants.require(
        StagedEntry.read(new Reader(ByteBuffer.wrap(encode(entry)))).equals(entry),
        "an entry survives a round trip");
    return true;
  }

  private static byte[] encode(StagedEntry entry) {
    var out = new Writer();
    entry.write(out);
    return Inputs.bytes(out.toBuffer());
  }
}
