package barnabas.sql.engine;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A stateful, keyed step of a query. Owned by one thread.
public interface Stage {
  void process(Packet packet, State state, Packet.Output out);

  /// The watermark has reached a time that [State#wakeAt] was given for this key.
  default void wake(long timeMs, State state, Packet.Output out) {}

  /// The checkpointed state that the engine keeps for the current key.
  interface State {
    /// The key of the current packet, or of the packet that set the timer.
    byte[] key();

    byte @Nullable [] get(byte[] slot);

    void put(byte[] slot, byte[] value);

    void remove(byte[] slot);

    /// All slots, in any order.
    Iterable<Map.Entry<byte[], byte[]>> entries();

    /// Several calls with one time give one call of [Stage#wake].
    void wakeAt(long timeMs);

    /// Initially `Long.MIN_VALUE`. Never decreases, even across restarts.
    long watermarkMs();
  }
}
