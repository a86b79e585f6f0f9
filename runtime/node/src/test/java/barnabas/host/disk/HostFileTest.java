package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sockets.HostLoop;
import barnabas.world.Meter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A file of a directory whose journal runs on the loop with the sockets.
class HostFileTest {

  private final HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, (_, _) -> {});
  private final FailingChannel channel = new FailingChannel();
  private HostDisk disk;
  private HostFile file;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    disk = HostDisk.open(folder.resolve("data"), loop);
    file = disk.file("segment", channel, false);
  }

  @AfterEach
  void close() throws IOException {
    loop.stop();
    disk.close(1_000);
  }

  @Test
  void aLoopWithSocketsDoesNotCloseAFileItself() throws Exception {
    loop.post(file::close);

    assertThat(channel.closedOnLoop.get(60, TimeUnit.SECONDS)).isFalse();
  }

  @Test
  void aSyncBesideOneThatFailsDoesNotSucceed() throws Exception {
    CompletableFuture<Boolean> first = CompletableFuture.supplyAsync(this::syncs);
    channel.syncBegun.get(60, TimeUnit.SECONDS);

    assertThat(syncs()).isFalse();
    assertThat(first.get(60, TimeUnit.SECONDS)).isFalse();
  }

  /// Java holds a lock during a write at the channel's position, and `transferTo` needs that lock.
  @Test
  void aFileThatLoopsSendFromIsWrittenWithoutItsChannelsPosition(@TempDir Path folder)
      throws IOException {
    Path path = Files.createFile(folder.resolve("sent"));
    try (FileChannel real = FileChannel.open(path, StandardOpenOption.WRITE)) {
      HostFile sent = disk.file("sent", real, false);

      sent.write(1, List.of(ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {2})));

      assertThat(real.position()).isZero();
    }
    assertThat(path).hasBinaryContent(new byte[] {0, 1, 2});
  }

  private boolean syncs() {
    try {
      file.sync();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// As on Linux, only the first sync hears of a failed write. That one is slow.
  private final class FailingChannel extends FileChannel {
    final CompletableFuture<Boolean> closedOnLoop = new CompletableFuture<>();
    final CompletableFuture<Boolean> syncBegun = new CompletableFuture<>();

    @Override
    public void force(boolean metadata) throws IOException {
      if (syncBegun.complete(true)) {
        throw new CompletableFuture<IOException>()
            .completeOnTimeout(new IOException("Input/output error"), 200, TimeUnit.MILLISECONDS)
            .join();
      }
    }

    @Override
    protected void implCloseChannel() {
      closedOnLoop.complete(loop.current());
    }

    @Override
    public int read(ByteBuffer target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer target, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source, long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel position(long position) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size() {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void whatIsAppendedToAColdPartIsWarmByItself() {
    var reopened = new PageCacheEstimate(new PageCacheEstimate.Clock(1 << 20));
    reopened.written(500, 100);
    reopened.written(600, 100);
    assertThat(reopened.isWarm(500, 200)).isTrue();
    assertThat(reopened.isWarm(499, 200)).isFalse();
    reopened.cut(600);
    assertThat(reopened.isWarm(600, 100)).isFalse();
  }
}
