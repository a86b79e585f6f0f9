package barnabas.sim.check;

import barnabas.client.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The [TopicModel] of a simulation's topics, by name. Names are unique within a simulation. Owned
/// by the simulation.
public final class Topics {

  private final Map<String, TopicModel> facts = new TreeMap<>();
  private final Set<String> repeating = new TreeSet<>();
  private final Set<String> lateCreations = new TreeSet<>();
  private final HoldModel holds = new HoldModel();
  private boolean clockWrong;
  private boolean replicated;
  private final Set<String> expiring = new TreeSet<>();
  private @Nullable Expiry expiry;

  public HoldModel holds() {
    return holds;
  }

  /// Records that partitions are replicated. Each replica deletes and compacts at its own time, and
  /// a new leader may not know the latest high watermark yet.
  public void replicate() {
    replicated = true;
  }

  public boolean replicated() {
    return replicated;
  }

  /// Registers a topic before it is created.
  public TopicModel add(String name, boolean durable, boolean expires) {
    TopicModel fresh = new TopicModel(durable, expires || clockWrong);
    facts.put(name, fresh);
    return fresh;
  }

  /// A request to create a topic may still be on its way.
  public void mayBeCreatedLate(String name) {
    lateCreations.add(name);
  }

  /// A name has another topic id. If a late request has done that after a deletion, the name's
  /// offsets begin again, as after any other recreation.
  public void recreated(String name) {
    if (lateCreations.contains(name) && of(name).deletionAsked()) {
      add(name, false, true).askDeletion();
    }
  }

  /// The model of a topic; one that was never registered has no guarantees.
  public TopicModel of(String name) {
    return facts.get(name) instanceof TopicModel known ? known : new TopicModel(false, true);
  }

  /// Whether all that was acknowledged in it must stay.
  public boolean keeps(String name) {
    TopicModel topic = of(name);
    return topic.durable() && !topic.deletionAsked();
  }

  /// A clock that retention goes by is days off: a client's that stamps records, or a broker's that
  /// starts. From now on any record may have expired.
  public void believeWrongClock() {
    clockWrong = true;
    facts.values().forEach(TopicModel::expire);
  }

  public boolean hadWrongClock() {
    return clockWrong;
  }

  /// A producer resends batches in a way that no broker can detect: it sent them with an epoch that
  /// it abandoned, or retention removed the broker's producer state.
  public void mayRepeat(String session) {
    repeating.add(session);
  }

  /// Whether the records of a producer's process may be duplicated and out of order.
  public boolean mayBeTwice(String session) {
    return repeating.contains(session);
  }

  /// Whether any record may have expired by a clock that was days off, and its producer's state
  /// with it.
  public boolean clockWasWrong() {
    return clockWrong;
  }

  /// Brokers forget an idle producer within seconds, and then don't recognize its retries.
  public void expireProducers(Expiry model) {
    expiry = model;
  }

  /// Notes a producer without transactions. An open transaction would keep it from expiring.
  public void mayExpire(String session) {
    expiring.add(session);
  }

  /// Whether a partition may forget a producer, and then accept any of its batches as the first.
  boolean expires(String session) {
    return expiry != null && expiring.contains(session);
  }

  /// Whether a record's copy at an offset may have arrived after its producer had expired.
  boolean mayHaveExpired(SentRecord record, TopicPartition partition, long offset) {
    return expiry != null
        && expires(record.session())
        && expiry.mayPrecede(record.id(), partition, offset);
  }

  /// Whether a partition may not know batches that it has acknowledged.
  public boolean mayForgetProducers(TopicPartition name) {
    TopicModel topic = of(name.topic());
    return expiry != null || topic.hasCorruption() || topic.wasElectedUncleanly(name.partition());
  }

  /// The model of `producer.id.expiration.ms`.
  public interface Expiry {
    /// Whether that time may have passed from a record's sending to its append at an offset.
    boolean mayPrecede(long id, TopicPartition partition, long offset);
  }
}
