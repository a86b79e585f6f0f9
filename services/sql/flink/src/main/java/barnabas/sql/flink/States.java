package barnabas.sql.flink;

import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;

/// The names and types of the operators' states, which must never change: for a name that is
/// missing from a checkpoint, Flink silently returns an empty state.
final class States {
  /// A stage's timers.
  static final String WAKES = "wakes";

  private States() {}

  static ListStateDescriptor<String> positions() {
    return new ListStateDescriptor<>("positions", StringSerializer.INSTANCE);
  }

  static ListStateDescriptor<Long> watermarks() {
    return new ListStateDescriptor<>("watermarks", LongSerializer.INSTANCE);
  }

  static MapStateDescriptor<String, byte[]> slots() {
    return new MapStateDescriptor<>(
        "slots", StringSerializer.INSTANCE, BytePrimitiveArraySerializer.INSTANCE);
  }
}
