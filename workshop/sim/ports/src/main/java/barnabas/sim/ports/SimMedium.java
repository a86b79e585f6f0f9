package barnabas.sim.ports;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The simulated storage device of a log directory. Its names and files each have a visible layer
/// and a durable layer that survives a power cut. Owned by its node, and kept across process runs.
///
/// Tests use it to corrupt files and to install the [DiskFaults] hook.
public final class SimMedium {
  /// The default capacity, which is more than any run writes.
  public static final long UNLIMITED_BYTES = 1L << 40;

  @Nullable SimVolume volume;

  private final SimRandomness random;
  private SimDirectoryTree names = new SimDirectoryTree();
  private DiskFaults faults = DiskFaults.NONE;
  private long frozenUntilNanos;
  private long capacityBytes = UNLIMITED_BYTES;
  private int filesMax = Integer.MAX_VALUE;

  SimMedium(SimRandomness random) {
    this.random = random;
  }

  /// Passes every later operation through a hook.
  public void faults(DiskFaults hook) {
    faults = hook;
  }

  /// Gives its writes the limits of a volume, and its tasks that latency.
  public void limit(SimVolume limits) {
    volume = limits;
  }

  /// Delays the start of all work until a simulated time. Unlike work that only completes late, it
  /// is not on the medium if the power is cut meanwhile.
  public void freezeUntil(long nanos) {
    frozenUntilNanos = nanos;
  }

  long frozenUntilNanos() {
    return frozenUntilNanos;
  }

  /// Sets how many bytes fit; a write beyond fails as on a full file system.
  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /// Sets how many files of it a process may have open; to open, list or sync beyond fails.
  public void filesMax(int count) {
    filesMax = count;
  }

  int filesMax() {
    return filesMax;
  }

  /// Bytes that files take up.
  public long usedBytes() {
    long used = 0;
    for (SimInode file : names.files()) {
      used += file.size();
    }
    return used;
  }

  /// The length of a file.
  ///
  /// @throws FileNotFoundException if there is no such file
  public long size(String path) throws IOException {
    return file(path).size();
  }

  /// A file's contents.
  ///
  /// @throws FileNotFoundException if there is no such file
  public ByteBuffer bytes(String path) throws IOException {
    return bytes(path, 0, Math.toIntExact(size(path)));
  }

  public ByteBuffer bytes(String path, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    file(path).read(position, bytes);
    return bytes.flip();
  }

  /// Makes all visible data durable, as an operating system does after a while.
  public void settle() {
    names.syncAll();
    for (SimInode file : names.files()) {
      file.sync();
    }
  }

  /// Flips one bit of a file, in both layers, unseen by any checksum of the medium.
  ///
  /// @param bit 0 to 7
  /// @throws FileNotFoundException if there is no such file
  public void flipBit(String path, long position, int bit) throws IOException {
    Objects.checkIndex(position, size(path));
    file(path).flipBit(position, bit);
  }

  /// Cuts a file to `size` bytes, or grows it with zeros, in both layers.
  ///
  /// @throws FileNotFoundException if there is no such file
  public void cut(String path, long size) throws IOException {
    file(path).cut(size);
  }

  /// Overwrites bytes of a file durably.
  ///
  /// @throws FileNotFoundException if there is no such file
  public void overwrite(String path, long position, byte[] bytes) throws IOException {
    file(path).write(position, bytes);
    file(path).sync();
  }

  /// Deletes a file durably.
  ///
  /// @throws FileNotFoundException if there is no such file
  public void lose(String path) throws IOException {
    file(path);
    names.remove(path);
    names.syncAll();
  }

  /// Creates an empty file durably, unless the name exists.
  public void createEmpty(String path) {
    if (!exists(path)) {
      names.put(path, new SimDirectoryTree.File(new SimInode(0)));
      names.syncAll();
    }
  }

  /// A copy of all that is seen on it now.
  public Image image() {
    return new Image(names.copy());
  }

  /// Puts another disk in its place. While no process has files of it open.
  public void become(Image image) {
    names = image.names.copy();
  }

  /// Durably puts a file, or a folder with its content, back to its state in an image. It is
  /// deleted if the image lacks it.
  public void revert(String path, Image image) {
    names.replace(path, image.names.copy());
  }

  /// Whether there is a file or a folder of that path.
  public boolean exists(String path) {
    return names.find(path) != null;
  }

  /// Whether there is a folder of that path.
  public boolean isFolder(String path) {
    return names.find(path) instanceof SimDirectoryTree.Folder;
  }

  /// The names in a folder, sorted; `""` is the directory itself.
  public List<String> list(String folder) {
    return names.list(folder);
  }

  /// Whether this many more bytes fit. Usage is computed only if the capacity is limited.
  boolean hasSpaceFor(long bytes) {
    return bytes <= 0 || capacityBytes == UNLIMITED_BYTES || usedBytes() + bytes <= capacityBytes;
  }

  DiskFaults faults() {
    return faults;
  }

  SimDirectoryTree names() {
    return names;
  }

  SimRandomness random() {
    return random;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  void kill() {
    for (SimInode file : names.files()) {
      file.kill(random);
    }
  }

  void cutPower() {
    names.cutPower(random);
    for (SimInode file : names.files()) {
      file.cutPower(random);
    }
  }

  SimInode file(String path) throws FileNotFoundException {
    if (names.find(path) instanceof SimDirectoryTree.File(SimInode inode)) {
      return inode;
    }
    throw new FileNotFoundException(path);
  }

  /// A snapshot of a medium's contents.
  public static final class Image {
    /// A disk that nothing was ever written to.
    public static final Image EMPTY = new Image(new SimDirectoryTree());

    private final SimDirectoryTree names;

    private Image(SimDirectoryTree names) {
      this.names = names;
    }
  }
}
