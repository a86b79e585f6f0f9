package barnabas.sql.flink;

import barnabas.sql.engine.Packet;
import java.io.IOException;
import org.apache.flink.api.common.serialization.SerializerConfig;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.base.TypeSerializerSingleton;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.api.java.typeutils.GenericTypeInfo;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/// Flink's type information for [Packet]. Between tasks, a packet is serialized as its stage and
/// its length-prefixed key and payload. Packets are never stored in checkpoints.
final class PacketType extends GenericTypeInfo<Packet> {
  static final PacketType INSTANCE = new PacketType();

  private PacketType() {
    super(Packet.class);
  }

  /// In place of Kryo, which a generic type would use.
  @Override
  public TypeSerializer<Packet> createSerializer(SerializerConfig config) {
    return new Serializer();
  }

  private static final class Serializer extends TypeSerializerSingleton<Packet> {
    private static final BytePrimitiveArraySerializer BYTES = BytePrimitiveArraySerializer.INSTANCE;

    @Override
    public void serialize(Packet packet, DataOutputView out) throws IOException {
      out.writeInt(packet.stage());
      BYTES.serialize(packet.key(), out);
      BYTES.serialize(packet.payload(), out);
    }

    @Override
    public Packet deserialize(DataInputView in) throws IOException {
      return new Packet(in.readInt(), BYTES.deserialize(in), BYTES.deserialize(in));
    }

    @Override
    public Packet deserialize(Packet reuse, DataInputView in) throws IOException {
      return deserialize(in);
    }

    @Override
    public boolean isImmutableType() {
      return true;
    }

    @Override
    public Packet createInstance() {
      return new Progress().packet();
    }

    @Override
    public Packet copy(Packet packet) {
      return packet;
    }

    @Override
    public Packet copy(Packet packet, Packet reuse) {
      return packet;
    }

    @Override
    public void copy(DataInputView in, DataOutputView out) throws IOException {
      serialize(deserialize(in), out);
    }

    @Override
    public int getLength() {
      return -1;
    }

    @Override
    public TypeSerializerSnapshot<Packet> snapshotConfiguration() {
      return new Snapshot();
    }
  }

  /// The serializer's snapshot, which Flink instantiates by reflection.
  public static final class Snapshot extends SimpleTypeSerializerSnapshot<Packet> {
    public Snapshot() {
      super(Serializer::new);
    }
  }
}
