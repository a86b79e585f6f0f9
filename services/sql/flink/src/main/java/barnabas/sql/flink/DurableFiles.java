package barnabas.sql.flink;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.fs.local.LocalDataOutputStream;
import org.apache.flink.core.fs.local.LocalFileSystem;
import org.apache.flink.core.fs.local.LocalRecoverableWriter;

/// A replacement for Flink's `file:` file system that syncs what it writes. Results are committed
/// to topics once a checkpoint is complete, so that checkpoint must survive a power failure. Flink
/// loads this class as a service.
public final class DurableFiles implements FileSystemFactory {
  @Override
  public String getScheme() {
    return "file";
  }

  @Override
  public int getPriority() {
    return 1;
  }

  @Override
  public FileSystem create(URI uri) {
    return new Synced();
  }

  static void syncName(File file) throws IOException {
    try (var folder = FileChannel.open(file.getAbsoluteFile().getParentFile().toPath())) {
      folder.force(true);
    }
  }

  /// Creates a folder and its parents, unless they exist.
  static void createFolder(File folder) throws IOException {
    if (!folder.isDirectory()) {
      createFolder(folder.getAbsoluteFile().getParentFile());
      Files.createDirectories(folder.toPath());
      syncName(folder);
    }
  }

  private static final class Synced extends LocalFileSystem {
    @Override
    public boolean mkdirs(Path path) throws IOException {
      createFolder(pathToFile(path));
      return true;
    }

    @Override
    public FSDataOutputStream create(Path path, WriteMode mode) throws IOException {
      super.create(path, mode).close();
      return new Output(pathToFile(path));
    }

    /// Flink writes `_metadata` this way: under another name, synced, and then renamed.
    @Override
    public LocalRecoverableWriter createRecoverableWriter() {
      return new LocalRecoverableWriter(this) {
        @Override
        public RecoverableFsDataOutputStream open(Path path) throws IOException {
          return new Staged(super.open(path), pathToFile(path));
        }
      };
    }
  }

  private static final class Output extends LocalDataOutputStream {
    private final File file;
    private final AtomicBoolean closed = new AtomicBoolean();

    Output(File file) throws IOException {
      super(file);
      this.file = file;
    }

    @Override
    public void close() throws IOException {
      if (closed.getAndSet(true)) {
        return;
      }
      try {
        flush();
        sync();
        syncName(file);
      } finally {
        super.close();
      }
    }
  }

  private static final class Staged extends RecoverableFsDataOutputStream {
    private final RecoverableFsDataOutputStream plain;
    private final File target;

    Staged(RecoverableFsDataOutputStream plain, File target) {
      this.plain = plain;
      this.target = target;
    }

    @Override
    public Committer closeForCommit() throws IOException {
      return new Renaming(plain.closeForCommit(), target);
    }

    @Override
    public RecoverableWriter.ResumeRecoverable persist() throws IOException {
      return plain.persist();
    }

    @Override
    public long getPos() throws IOException {
      return plain.getPos();
    }

    @Override
    public void write(int one) throws IOException {
      plain.write(one);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      plain.write(bytes, offset, length);
    }

    @Override
    public void flush() throws IOException {
      plain.flush();
    }

    @Override
    public void sync() throws IOException {
      plain.sync();
    }

    @Override
    public void close() throws IOException {
      plain.close();
    }
  }

  private record Renaming(RecoverableFsDataOutputStream.Committer plain, File target)
      implements RecoverableFsDataOutputStream.Committer {
    @Override
    public void commit() throws IOException {
      plain.commit();
      syncName(target);
    }

    @Override
    public void commitAfterRecovery() throws IOException {
      plain.commitAfterRecovery();
      syncName(target);
    }

    @Override
    public RecoverableWriter.CommitRecoverable getRecoverable() {
      return plain.getRecoverable();
    }
  }
}
