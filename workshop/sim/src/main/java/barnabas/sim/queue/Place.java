package barnabas.sim.queue;

/// A record's position in the topic of a queue.
public record Place(int partition, long offset) implements Comparable<Place> {
  @Override
  public int compareTo(Place other) {
    return partition != other.partition
        ? Integer.compare(partition, other.partition)
        : Long.compare(offset, other.offset);
  }

  @Override
  public String toString() {
    return "offset " + offset + " of partition " + partition;
  }
}
