package barnabas.host.linux;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class GradualDeletionTest {
  private final byte[] bytes = new byte[5 << 20];
  private final GradualDeletion deletion = new GradualDeletion(Runnable::run);
  private Path segment;

  @BeforeEach
  void write(@TempDir Path folder) throws IOException {
    new Random(1).nextBytes(bytes);
    segment = Files.write(folder.resolve("segment"), bytes);
  }

  @Test
  void bytesThatWaitInASocketStayAsTheyWere() throws IOException {
    int end = 4 << 20;
    int size = 1_000;
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var sender = SocketChannel.open(server.getLocalSocketAddress());
        var receiver = server.accept()) {
      try (var file = FileChannel.open(segment, READ, WRITE, TRUNCATE_EXISTING)) {
        // One large write makes the largest folios.
        file.write(ByteBuffer.wrap(bytes));
        assertThat(file.transferTo(end - size, size, sender)).isEqualTo(size);
      }

      delete();

      assertThat(receiver.getInputStream().readNBytes(size))
          .isEqualTo(Arrays.copyOfRange(bytes, end - size, end));
    }
  }

  @Test
  void aStepFreesAtLeastWhatWasWrittenBeforeIt() {
    for (long written = -HeldFile.CUT_BYTES; written < 100 << 20; written += 100_000) {
      assertThat(GradualDeletion.cutsAfter(written) * HeldFile.CUT_BYTES)
          .isGreaterThanOrEqualTo(Math.max(written, HeldFile.CUT_BYTES));
    }
    assertThat(GradualDeletion.cutsAfter(0)).isOne();
  }

  @Test
  void otherFileSystemsThanTheKnownOnesAreLeftAlone() throws IOException {
    assertThat(HeldFile.canBeCut(Path.of("/proc/version"))).isFalse();
  }

  @Test
  void aReaderKeepsTheWholeFile() throws IOException {
    try (InputStream reader = Files.newInputStream(segment)) {
      delete();
      assertThat(segment).doesNotExist();
      assertThat(reader.readAllBytes()).isEqualTo(bytes);
    }
  }

  @Test
  void aHardLinkKeepsTheWholeFile() throws IOException {
    Path backup = Files.createLink(segment.resolveSibling("backup"), segment);
    delete();
    assertThat(Files.readAllBytes(backup)).isEqualTo(bytes);
  }

  @Test
  void aFileWithoutNameOrReaderCanBeCut() throws IOException {
    try (var held = new HeldFile(segment)) {
      Files.delete(segment);
      assertThat(held.hasName()).isFalse();
      assertThat(held.isHeldAlone()).isTrue();
      held.cutTo(1);
      assertThat(Files.size(held.path())).isEqualTo(HeldFile.CUT_BYTES);
    }
  }

  @Test
  void theSuccessorOfAReplacedFileStaysWhole() throws IOException {
    Path successor = Files.write(segment.resolveSibling("successor"), bytes);

    deletion.unlink(segment, () -> Files.move(successor, segment, StandardCopyOption.ATOMIC_MOVE));

    assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
  }

  @Test
  void aFileStaysWholeIfItsReplacementFails() throws IOException {
    Path missing = segment.resolveSibling("missing");

    assertThatIOException()
        .isThrownBy(
            () ->
                deletion.unlink(
                    segment, () -> Files.move(missing, segment, StandardCopyOption.ATOMIC_MOVE)));

    assertThat(Files.readAllBytes(segment)).isEqualTo(bytes);
  }

  private void delete() throws IOException {
    deletion.unlink(segment, () -> Files.delete(segment));
  }
}
