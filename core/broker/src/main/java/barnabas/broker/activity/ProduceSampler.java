package barnabas.broker.activity;

import barnabas.broker.activity.SpaceSaving.Weighted;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Topic;
import barnabas.record.Compression;
import barnabas.record.RecordBatch;
import barnabas.wire.Uuid;
import barnabas.world.Work;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Samples the batches that one loop's connections produce, to find the heaviest keys and producers
/// of the busiest partitions. Owned by that loop.
///
/// A batch is picked each time a number of bytes, the gap, has passed, and stands for these bytes.
/// The gap follows the traffic, which bounds the picks both per batch and per second.
public final class ProduceSampler {
  private static final int BATCHES_PER_PICK = 64;
  private static final long NANOS_PER_PICK = 200_000_000;

  /// Only one in so many picked batches is decompressed, on a worker thread.
  private static final int PICKS_PER_DECOMPRESSION = 8;

  /// Enough for the first block of each codec.
  private static final int COPIED_BYTES_MAX = 256 << 10;

  private static final int PARTITIONS_MAX = 32;
  private static final int KEYS_MAX = 24;
  private static final int PRODUCERS_MAX = 8;
  private static final int NAME_CHARACTERS_MAX = 256;

  /// A partition whose samples have decayed to less is forgotten.
  private static final double BYTES_MIN = 1_024;

  /// 2^32 divided by the golden ratio. Its multiples vary the gaps, so that the picks don't follow
  /// a period of the traffic.
  private static final int PHASE_STEP = 0x9E3779B9;

  private final Shard shard;
  private final Work work;
  private final List<Sketch> sketches = new ArrayList<>();
  private long gapBytes;
  private long dueBytes;
  private long bytes;
  private long batches;
  private long pickedNanos;
  private long decayedNanos;
  private int phase;
  private int compressedPicks;
  private boolean decompressing;

  public ProduceSampler(Shard shard, Work work) {
    this.shard = shard;
    this.work = work;
    this.pickedNanos = shard.loop().nanos();
    this.decayedNanos = pickedNanos;
  }

  /// Counts a batch that is about to be appended.
  ///
  /// @return what to pass to [#sample] if the append succeeds; null for most batches
  public @Nullable Pick offer(Topic topic, int partition, ByteBuffer batch) {
    if (topic.partitions().size() == 1) {
      return null;
    }
    batches++;
    bytes += batch.remaining();
    if (bytes <= dueBytes) {
      return null;
    }
    Pick pick =
        new Pick(topic.id(), partition, batch.slice(), Math.max(gapBytes, batch.remaining()));
    chooseGap();
    return pick;
  }

  /// Samples an appended batch, whose bytes are not used after this call.
  public void sample(RequestContext context, Pick pick) {
    ByteBuffer batch = pick.batch;
    double weight = pick.weightBytes;
    Sketch sketch = sketch(pick.topicId, pick.partition);
    sketch.producers.add(
        new Producer(
            shortened(context.clientId()),
            shortened(context.session().principal().toString()),
            context.session().host()),
        weight);
    if (RecordBatch.compressionId(batch) == Compression.NONE.id()) {
      sketch.add(SampledKey.firstOf(batch), weight);
    } else if (compressedPicks++ % PICKS_PER_DECOMPRESSION == 0 && !decompressing) {
      decompressing = true;
      int size = Math.min(batch.remaining(), COPIED_BYTES_MAX);
      ByteBuffer copy = ByteBuffer.allocate(size).put(0, batch, 0, size);
      OffLoop.compute(
          shard,
          work,
          () -> SampledKey.firstOf(copy),
          keys -> {
            decompressing = false;
            sketch.add(keys, weight * PICKS_PER_DECOMPRESSION);
          });
    }
  }

  /// Lets the samples decay, and returns a snapshot of them.
  List<Reading> read() {
    long nowNanos = shard.loop().nanos();
    if (pickedNanos - decayedNanos < 0 && batches > 2 * BATCHES_PER_PICK) {
      // The traffic has fallen, and the gap is too wide for it.
      gapBytes = 0;
      chooseGap();
    }
    double factor = Rate.decay((nowNanos - decayedNanos) / 1_000_000);
    decayedNanos = nowNanos;
    List<Reading> readings = new ArrayList<>();
    for (Sketch sketch : List.copyOf(sketches)) {
      sketch.keys.scale(factor);
      sketch.producers.scale(factor);
      sketch.records *= factor;
      if (sketch.producers.total() < BYTES_MIN && sketch.records < 1) {
        sketches.remove(sketch);
      } else {
        readings.add(sketch.read());
      }
    }
    return readings;
  }

  private void chooseGap() {
    long nowNanos = shard.loop().nanos();
    double byTime = (double) bytes * NANOS_PER_PICK / Math.max(nowNanos - pickedNanos, 1_000_000);
    long wanted = (long) Math.max((double) bytes / batches * BATCHES_PER_PICK, byTime);
    // From a small gap it grows gradually, so that the first samples come soon.
    gapBytes = (3 * gapBytes + wanted) / 4;
    phase += PHASE_STEP;
    dueBytes = (long) (gapBytes * (1 + phase / 0x1p32));
    bytes = 0;
    batches = 0;
    pickedNanos = nowNanos;
  }

  /// A new partition replaces the one with the fewest bytes.
  private Sketch sketch(Uuid topicId, int partition) {
    int lightest = 0;
    for (int i = 0; i < sketches.size(); i++) {
      Sketch sketch = sketches.get(i);
      if (sketch.partition == partition && sketch.topicId.equals(topicId)) {
        return sketch;
      }
      if (sketch.producers.total() < sketches.get(lightest).producers.total()) {
        lightest = i;
      }
    }
    if (sketches.size() == PARTITIONS_MAX) {
      sketches.remove(lightest);
    }
    sketches.add(new Sketch(topicId, partition));
    return sketches.getLast();
  }

  private static String shortened(String name) {
    if (name.length() <= NAME_CHARACTERS_MAX) {
      return name;
    }
    boolean splitsPair = Character.isHighSurrogate(name.charAt(NAME_CHARACTERS_MAX - 2));
    return name.substring(0, NAME_CHARACTERS_MAX - (splitsPair ? 2 : 1)) + "…";
  }

  /// A batch that was picked, and the bytes that it stands for.
  public record Pick(Uuid topicId, int partition, ByteBuffer batch, long weightBytes) {}

  record Producer(String clientId, String principal, String host) {}

  /// A snapshot of one partition's samples on one loop.
  ///
  /// @param records the sampled records, of which older ones count less
  record Reading(
      Uuid topicId,
      int partition,
      double records,
      SpaceSaving.Reading<SampledKey> keys,
      SpaceSaving.Reading<Producer> producers) {}

  private static final class Sketch {
    private final Uuid topicId;
    private final int partition;
    private final SpaceSaving<SampledKey> keys = new SpaceSaving<>(KEYS_MAX);
    private final SpaceSaving<Producer> producers = new SpaceSaving<>(PRODUCERS_MAX);
    private double records;

    Sketch(Uuid topicId, int partition) {
      this.topicId = topicId;
      this.partition = partition;
    }

    /// Divides the bytes that a batch stands for among its keys.
    void add(List<Weighted<SampledKey>> sampled, double weight) {
      double sampledBytes = 0;
      for (Weighted<SampledKey> key : sampled) {
        sampledBytes += key.weight();
      }
      for (Weighted<SampledKey> key : sampled) {
        keys.add(key.item(), weight * key.weight() / sampledBytes);
      }
      records += sampled.size();
    }

    Reading read() {
      return new Reading(topicId, partition, records, keys.read(), producers.read());
    }
  }
}
