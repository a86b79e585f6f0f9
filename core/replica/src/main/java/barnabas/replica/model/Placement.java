package barnabas.replica.model;

import barnabas.wire.Uuid;

/// Assigns partitions to loops. A pure function, so every loop can compute any partition's owner.
///
/// @param loops the number of loops, 1 or more
public record Placement(int loops) {

  /// The number of the loop that owns a partition. Neighbouring partitions of a topic go to
  /// neighbouring loops.
  public int loopOf(Uuid topicId, int partition) {
    long mixed = topicId.high() * 0x9E3779B97F4A7C15L ^ topicId.low();
    int start = (int) (mixed ^ (mixed >>> 32));
    return Math.floorMod(start + partition, loops);
  }
}
