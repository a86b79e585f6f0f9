package barnabas.sql.engine;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A step of a query that keeps state by key. Owned by one thread.
public interface Stage {
  void process(Packet packet, State state, Packet.Output out);

  /// The watermark has reached a time that [State#wakeAt] was given for this key.
  default void wake(long timeMs, State state, Packet.Output out) {}

  /// What an engine keeps for the key in hand, and has in its checkpoints.
  interface State {
    /// That of the packet in hand, or of the one that has set the timer.
    byte[] key();

    byte @Nullable [] get(byte[] slot);

    void put(byte[] slot, byte[] value);

    void remove(byte[] slot);

    /// All slots, in any order.
    Iterable<Map.Entry<byte[], byte[]>> entries();

    /// Several calls with one time give one call of [Stage#wake].
    void wakeAt(long timeMs);

    /// `Long.MIN_VALUE` at first. It does not fall, also not with a restart.
    long watermarkMs();
  }
}
