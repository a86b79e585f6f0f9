package barnabas.log.journal;

import barnabas.log.cache.CacheSettings;
import barnabas.log.cache.WriteCache;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.ReserveFile;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Uuid;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A journal on a simulated disk with plain files as its logs: the replay writes batches into them,
/// as a log directory's recovery does.
public final class JournalRig {
  public static final JournalSettings SMALL =
      new JournalSettings(32 << 10, 64 << 10, 16 << 10, 8 << 10);
  public static final CacheSettings SMALL_CACHE = new CacheSettings(64 << 10, 4 << 10, 16 << 10);

  public static final String DISK = "d";

  final SimWorld world;
  public final SimNode node;
  final JournalSettings settings;
  final int fileCount;
  final SortedMap<Integer, List<JournalEntry>> acknowledged = new TreeMap<>();
  final List<IOException> failures = new ArrayList<>();
  public final List<JournalFrame> replayed = new ArrayList<>();
  public List<JournalDamage> damages = List.of();
  boolean clean;
  Journal journal;
  List<DiskFile> files;
  List<JournalWriter> writers;
  private List<Segment> targets = List.of();
  private final int[] ends;

  public JournalRig(long seed, SimTuning tuning, JournalSettings settings, int fileCount) {
    this.world = new SimWorld(seed, tuning);
    this.node = world.node("n");
    this.settings = settings;
    this.fileCount = fileCount;
    this.ends = new int[fileCount];
    for (int i = 0; i < fileCount; i++) {
      acknowledged.put(i, new ArrayList<>());
    }
  }

  static LogId log(int number) {
    return new LogId(new Uuid(7, number), number);
  }

  SimLoop journalLoop() {
    return node.loop("journal");
  }

  SimLoop loop(int file) {
    return node.loop("loop-" + file % 2);
  }

  /// Starts the journal as a log directory would; false if the power went meanwhile.
  public boolean start() {
    replayed.clear();
    List<ReplayedJournal> places = new ArrayList<>();
    List<DiskFile> opened = new ArrayList<>();
    Disk.Task<ReplayedJournal> recovery =
        folder -> {
          for (int i = 0; i < fileCount; i++) {
            opened.add(folder.open("log-" + i));
          }
          folder.sync("");
          JournalReplay replay = JournalReplay.open(folder, settings, 1);
          clean = replay.clean();
          replay.forEach(
              (frame, payload) -> {
                replayed.add(frame);
                opened.get(frame.log().partition()).write(frame.position(), payload);
              });
          damages = replay.damages();
          replay.sync();
          for (DiskFile file : opened) {
            file.sync();
          }
          return replay.finish(world.random().nextLong(), 1);
        };
    int incarnation = node.processRuns();
    Disk disk = node.disk(DISK);
    disk.run(loop(0), 0, recovery, Outcome.of(places::add, failures::add));
    world.runUntil(
        () -> !places.isEmpty() || !failures.isEmpty() || node.processRuns() != incarnation,
        1_000_000);
    if (places.isEmpty()) {
      return false;
    }
    files = opened;
    journal = new Journal(places.getFirst(), disk, journalLoop(), settings, node.meter());
    writers = List.of(writer(loop(0), disk), writer(loop(1), disk));
    targets = IntStream.range(0, fileCount).mapToObj(Segment::new).toList();
    for (int i = 0; i < fileCount; i++) {
      List<JournalEntry> of = acknowledged.get(i);
      ends[i] = of.isEmpty() ? 0 : of.getLast().position() + of.getLast().bytes().limit();
    }
    return true;
  }

  /// Appends `length` random bytes to a file: they reach it only when the journal needs their
  /// space.
  public void append(int file, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) world.random().nextInt(256);
    }
    loop(file).post(() -> appendHere(file, ByteBuffer.wrap(bytes)));
  }

  private void appendHere(int file, ByteBuffer bytes) {
    int position = ends[file];
    ends[file] += bytes.remaining();
    Entry entry = new Entry(file, position, targets.get(file), bytes);
    entry.target.unwritten.add(entry);
    writers.get(file % 2).track(entry.target);
    writers.get(file % 2).append(entry);
  }

  private JournalWriter writer(SimLoop loop, Disk disk) {
    return journal.writer(
        loop,
        new WriteCache(loop, disk, new ReserveFile(), SMALL_CACHE, node.meter(), failures::add));
  }

  /// A file whose entries are written when it is synced. A failure abandons the journal.
  private final class Segment implements JournalEntry.Target {
    private final int number;
    private final List<Entry> unwritten = new ArrayList<>();

    Segment(int number) {
      this.number = number;
    }

    @Override
    public Reclaim.Usage usage() {
      long file = unwritten.isEmpty() ? JournalFiles.NONE : unwritten.getFirst().file;
      return new Reclaim.Usage(
          file,
          file,
          unwritten.stream().mapToLong(each -> each.bytes.limit()).sum(),
          Math.min(1, unwritten.size()),
          false);
    }

    @Override
    public void reclaim(Reclaim wanted, Runnable done) {
      if (usage().oldestFile() >= Math.max(wanted.replayedFile(), wanted.sortedFile())) {
        done.run();
        return;
      }
      List<Entry> entries = List.copyOf(unwritten);
      DiskFile file = files.get(number);
      node.disk(DISK)
          .run(
              loop(number),
              number,
              _ -> {
                for (Entry entry : entries) {
                  file.write(entry.position, entry.bytes.duplicate());
                }
                file.sync();
                return file;
              },
              Outcome.of(
                  _ -> {
                    unwritten.removeAll(entries);
                    done.run();
                  },
                  writers.get(number % 2)::abandon));
    }
  }

  /// An entry of one of the files, which lands in `acknowledged`.
  private final class Entry implements JournalEntry {
    private final int number;
    private final int position;
    private final Segment target;
    private final ByteBuffer bytes;
    private long file = JournalFiles.NONE;

    Entry(int number, int position, Segment target, ByteBuffer bytes) {
      this.number = number;
      this.position = position;
      this.target = target;
      this.bytes = bytes;
    }

    @Override
    public LogId log() {
      return JournalRig.log(number);
    }

    @Override
    public long baseOffset() {
      return position;
    }

    @Override
    public long segmentBaseOffset() {
      return 0;
    }

    @Override
    public int position() {
      return position;
    }

    @Override
    public long durableEnd() {
      return 0;
    }

    @Override
    public long endOffset() {
      return position + bytes.limit();
    }

    @Override
    public ByteBuffer bytes() {
      return bytes;
    }

    @Override
    public void durable(int end, long address, boolean isWhole) {
      file = Math.min(file, JournalFiles.number(address));
      if (isWhole) {
        acknowledged.get(number).add(this);
      }
    }

    @Override
    public void failed(IOException cause) {
      failures.add(cause);
    }
  }

  /// The paths of the journal's files, oldest first.
  public List<String> journalFiles() {
    return journalFiles(node.medium(DISK));
  }

  public static List<String> journalFiles(SimMedium medium) {
    return medium.list("").contains(JournalFiles.FOLDER)
        ? medium.list(JournalFiles.FOLDER).stream()
            .map(name -> JournalFiles.FOLDER + "/" + name)
            .toList()
        : List.of();
  }

  /// Runs for a while; false if the node's life ended meanwhile.
  public boolean runFor(long ms) {
    int incarnation = node.processRuns();
    return !world.runUntil(() -> node.processRuns() != incarnation, ms);
  }

  /// Stops the journal cleanly; false if it could not.
  boolean stop() {
    List<Journal> stopped = new ArrayList<>();
    journal.stop(loop(0), Outcome.of(stopped::add, failures::add));
    int incarnation = node.processRuns();
    world.runUntil(() -> !stopped.isEmpty() || node.processRuns() != incarnation, 1_000_000);
    return !stopped.isEmpty();
  }

  /// What a reader finds where an acknowledged batch was written.
  byte[] found(JournalEntry entry) {
    List<byte[]> read = new ArrayList<>();
    node.disk(DISK)
        .run(
            loop(0),
            0,
            folder -> {
              DiskFile file = folder.open("log-" + entry.log().partition());
              ByteBuffer target = ByteBuffer.allocate(entry.bytes().limit());
              file.read(entry.position(), target);
              file.close();
              return target.array();
            },
            Outcome.of(read::add, failures::add));
    world.runUntil(() -> !read.isEmpty(), 100_000);
    return read.getFirst();
  }
}
