package barnabas.fuzz;

import barnabas.log.file.ChecksummedFile;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A log directory written by a broker, which can be read with the contents of one file replaced.
final class StoredFolder {
  private static final int CAPACITY_BYTES = 4 << 20;

  /// A reader that takes more counts as endless.
  private static final int OPERATIONS_MAX = 100_000;

  private final SimMedium original;
  private final SimMedium.Image image;

  StoredFolder(SimMedium original) {
    this.original = original;
    this.image = original.image();
  }

  /// The paths in one of its folders.
  List<String> paths(String folder) {
    return original.list(folder).stream().map(name -> folder + "/" + name).toList();
  }

  /// For each of these files, an input of its number and its content.
  List<byte[]> seeds(List<String> paths) throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (String path : paths) {
      ByteBuffer content = withoutRoom(original.bytes(path));
      seeds.add(
          ByteBuffer.allocate(1 + content.remaining())
              .put((byte) seeds.size())
              .put(content)
              .array());
    }
    return seeds;
  }

  /// Reads a copy in which the input's first byte says which file has the rest as its content.
  boolean read(List<String> paths, byte[] input, Disk.Task<Boolean> reader) {
    return input.length > 0
        && read(
            paths.get(Math.floorMod(input[0], paths.size())),
            ByteBuffer.wrap(input, 1, input.length - 1),
            reader);
  }

  /// Reads a copy with that file. The reader may refuse it by an [IOException], as a start does.
  boolean read(String path, ByteBuffer content, Disk.Task<Boolean> reader) {
    return read(
        folder -> {
          ChecksummedFile.write(folder, path, content);
          return reader.run(folder);
        });
  }

  /// Runs a task on a copy.
  boolean read(Disk.Task<Boolean> task) {
    SimWorld world = new SimWorld(1);
    SimNode machine = world.node("broker");
    machine.medium(SmallBroker.DISK).become(image);
    machine.medium(SmallBroker.DISK).capacity(CAPACITY_BYTES);
    machine.killAfter(OPERATIONS_MAX);
    List<Boolean> understood = new ArrayList<>();
    machine
        .disk(SmallBroker.DISK)
        .run(
            machine.loop("loop"), 0, task, Outcome.of(understood::add, _ -> understood.add(false)));
    Invariants.require(world.runUntil(() -> !understood.isEmpty(), 1_000), "reading terminates");
    return understood.getFirst();
  }

  /// Cuts off a long run of zeros at the end, on which most mutations would be wasted.
  static ByteBuffer withoutRoom(ByteBuffer content) {
    int end = content.limit();
    while (end > 0 && content.get(end - 1) == 0) {
      end--;
    }
    return content.slice(0, Math.min(content.limit(), end + Long.BYTES));
  }
}
