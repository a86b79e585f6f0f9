package barnabas.host.offline;

import barnabas.host.disk.HostFolder;
import barnabas.world.DiskFile;
import barnabas.world.ReadOnlyView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/// A [ReadOnlyView] of a directory in the host's file system.
public record ReadOnlyFolder(Path root) implements ReadOnlyView {

  @Override
  public DiskFile open(String path) throws IOException {
    return new FileReader(path, FileChannel.open(root.resolve(path), StandardOpenOption.READ));
  }

  @Override
  public DiskFile openDurable(String path) throws IOException {
    return open(path);
  }

  @Override
  public boolean exists(String path) throws IOException {
    return HostFolder.exists(root.resolve(path));
  }

  @Override
  public List<String> list(String path) throws IOException {
    return HostFolder.names(root.resolve(path));
  }

  @Override
  public Times times(String path) throws IOException {
    BasicFileAttributes file = Files.readAttributes(root.resolve(path), BasicFileAttributes.class);
    return new Times(file.creationTime().toMillis(), file.lastModifiedTime().toMillis());
  }

  /// A read-only file of this folder.
  private record FileReader(String path, FileChannel channel) implements ReadOnlyView.File {

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      int total = 0;
      while (target.hasRemaining()) {
        int count = channel.read(target, position + total);
        if (count <= 0) {
          break;
        }
        total += count;
      }
      return total;
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
