package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.node.HostRig;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes and reads that bypass the page cache have the same results as others.
class UncachedWritesTest {
  @TempDir Path folder;
  private final byte[] expected = new byte[4 << 20];
  private HostRig rig;
  private Loop loop;
  private DiskFile file;
  private boolean hasDirectIo;

  @BeforeEach
  void open() {
    new Random(1).nextBytes(expected);
    rig = new HostRig(folder.resolve("data"));
    loop = rig.loop("loop-0");
    var files = new ArrayList<DiskFile>();
    rig.disk()
        .run(
            loop,
            1,
            f -> {
              f.openDurable("journal").close();
              hasDirectIo = ((HostFolder) f).hasDirectIo();
              return f.open("log");
            },
            Outcome.of(files::add, _ -> {}));
    rig.until(loop, () -> !files.isEmpty());
    file = files.getFirst();
  }

  @AfterEach
  void close() {
    file.close();
    rig.close();
  }

  @Test
  void piecesOfAnySizeAndAlignmentLandInOrder() throws IOException {
    write(0, 262_144, 524_289, 524_300, 900_000, 3_002_367, expected.length);

    assertThat(((HostFile) file).isWarm(2_000_000, 1)).isEqualTo(!hasDirectIo);
    var read = ByteBuffer.allocate(expected.length);
    file.read(0, read);
    assertThat(Arrays.mismatch(read.array(), expected)).isEqualTo(-1);
    assertThat(file.size()).isEqualTo(expected.length);
  }

  private int commit(int position) throws IOException {
    ByteBuffer bytes = Folder.alignedBuffer(8_192).put(0, expected, position, 8_192);
    file.writeUncached(position, List.of(bytes));
    return position;
  }

  @Test
  void theSliceAfterAColdOneIsReadAhead() throws IOException {
    int size = 1 << 20;
    Files.write(folder.resolve("data/log"), expected);
    var cold = (HostFile) file;

    cold.readAheadOf(0, size);
    rig.until(loop, () -> cold.isWarm(size, size));
    cold.readAheadOf(size, size);
    rig.until(loop, () -> cold.isWarm(2L * size, size));

    assertThat(cold.isWarm(3L * size, 1)).isFalse();
  }

  @Test
  void heapBuffersOfAnySizeAndAlignmentAreCopiedAndReadBack() throws IOException {
    int[] ends = {100, 1 << 20, 1_200_001, 3_900_000, expected.length - 1};
    int from = 0;
    for (int end : ends) {
      file.writeUncached(from, List.of(ByteBuffer.wrap(expected, from, end - from)));
      from = end;
    }

    for (int start : new int[] {0, 4_095, 1 << 20, 3_000_001, from}) {
      var read = ByteBuffer.allocate(expected.length);
      assertThat(file.readUncached(start, read)).isEqualTo(from - start);
      assertThat(read.flip().mismatch(ByteBuffer.wrap(expected, start, from - start)))
          .isEqualTo(-1);
    }
    assertThat(((HostFile) file).isWarm(2_000_000, 1)).isEqualTo(!hasDirectIo);
  }

  @Test
  void aReadPastTheCacheIsNotFromAnotherFileThatHasTakenTheName() throws IOException {
    write(0, expected.length);
    Files.delete(folder.resolve("data/log"));
    Files.write(folder.resolve("data/log"), new byte[expected.length]);

    var read = ByteBuffer.allocate(expected.length);
    file.readUncached(0, read);

    assertThat(Arrays.mismatch(read.array(), expected)).isEqualTo(-1);
  }

  @Test
  void anotherFileThatHasTakenTheNameIsLeftAlone() throws IOException {
    Path moved = Files.move(folder.resolve("data/log"), folder.resolve("data/moved"));
    write(0, 500_000);
    Path other = Files.createFile(folder.resolve("data/log"));
    write(500_000, expected.length);

    assertThat(other).isEmptyFile();
    assertThat(Arrays.mismatch(Files.readAllBytes(moved), expected)).isEqualTo(-1);
  }

  /// Writes the ranges between the positions, each from two buffers. Every third range is not
  /// aligned in memory as in the file.
  private void write(int... positions) throws IOException {
    ByteBuffer aligned = Folder.alignedBuffer(expected.length).put(0, expected);
    for (int i = 1; i < positions.length; i++) {
      ByteBuffer source = i % 3 == 0 ? ByteBuffer.wrap(expected) : aligned;
      int from = positions[i - 1];
      int half = (positions[i] - from) / 2;
      file.writeUncached(
          from,
          List.of(source.slice(from, half), source.slice(from + half, positions[i] - from - half)));
    }
  }
}
