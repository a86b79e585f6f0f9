package barnabas.sim.fault;

import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.history.History;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import barnabas.world.Folder;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Corrupts files on the disks of brokers that are down. Owned by the simulated cluster.
///
/// A broker must have served again before it is corrupted a second time, because data that a node
/// stores twice survives the loss of only one copy.
final class CorruptionInjector {
  private static final String JOURNAL = "journal.ring";
  private static final int JOURNAL_HEADS_BYTES = 8192;

  private static final long NOTE_MS = 10_000;

  /// Records that were sent this long ago are acknowledged by now or never will be, and a disk that
  /// was full or slow had time to take a checkpoint.
  private static final long OPEN_MS_MAX = 150_000;

  /// The header of the metadata's log, and how each group in it begins.
  private static final int LOG_HEADER_BYTES = 32;

  private static final int GROUP_MAGIC = 0x424D4732;

  private final SimWorld world;
  private final TaskScheduler director;
  private final EventLog chronicle;
  private final History history;
  private final Map<BrokerMachine, Integer> startsBefore = new HashMap<>();
  private final PendingRepairs repairs;
  private final TreeMap<Long, Long> recordsSent = new TreeMap<>();

  CorruptionInjector(SimWorld world, EventLog chronicle, History history) {
    this.world = world;
    this.director = new TaskScheduler(world);
    this.repairs = new PendingRepairs(director);
    this.chronicle = chronicle;
    this.history = history;
    director.later(NOTE_MS, this::note);
  }

  /// Keeps in mind how many records had been sent at which time.
  private void note() {
    recordsSent.put(world.nanos(), history.recordsSent());
    director.later(NOTE_MS, this::note);
  }

  /// Corrupts a broker's files, if it has served since the last corruption.
  void inject(Event.Corruption fault, BrokerMachine broker) {
    if (Integer.valueOf(broker.starts()).equals(startsBefore.get(broker))) {
      chronicle.log(
          () ->
              "no corruption injected: "
                  + broker.machine().name()
                  + " has not served since the last one");
      return;
    }
    startsBefore.put(broker, broker.starts());
    switch (fault) {
      case Event.RotFiles(int _, int bits, long downMs) -> {
        // Only the checkpoint distinguishes a torn write from corruption: no startup is running.
        if (broker.serves()) {
          broker.end(broker.machine()::kill, downMs);
          rots(broker).forEach(rot -> rebuildable(rot, bits));
        }
      }
      case Event.RotRecords(int _, Event.Ending ending, int bits, long downMs) -> {
        broker.end(ending, downMs);
        broker.whenDown(() -> records(broker, bits));
      }
      case Event.RotJournal(int _, int bits, long downMs) -> journal(broker, bits, downMs);
      case Event.RotMetadata(int _, long ms) -> metadata(broker, ms);
    }
  }

  /// Runs the pending repairs that were waiting for this.
  void heal() {
    repairs.all();
  }

  private List<BitFlipper> rots(BrokerMachine broker) {
    return broker.media().stream().map(medium -> new BitFlipper(medium, world.random())).toList();
  }

  private void rebuildable(BitFlipper rot, int bits) {
    int slots = rot.slots().byNumber().size();
    rot.flipAnywhere(BitFlipper.REBUILDABLE, bits);
    if (rot.slots().byNumber().size() < slots) {
      world.count(CoveragePoint.SLOT_DAMAGED.description());
    }
  }

  /// After an unclean shutdown, corruption of the last writes can't be distinguished from a torn
  /// write, unless the journal or a checkpoint covers them (docs/format/log.md).
  private void records(BrokerMachine broker, int bits) {
    long youngestNanos = world.nanos() - (OPEN_MS_MAX + broker.checkpointMs()) * 1_000_000;
    Map.Entry<Long, Long> sent = recordsSent.floorEntry(youngestNanos);
    long bound = sent == null ? 0 : sent.getValue();
    for (BitFlipper rot : rots(broker)) {
      int flipped =
          new RecordCorrupter(
                  rot,
                  world.random(),
                  RecordCorrupter.Models.byRecordIds(history),
                  chronicle,
                  bound)
              .flip(bits, _ -> Long.MAX_VALUE);
      for (int i = 0; i < flipped; i++) {
        world.count("batch corrupted on disk");
      }
    }
  }

  /// Flips bits in the journal's files, and at times in a header. This must lose nothing, so it
  /// spares the groups with batches that are in no segment yet; [DataLossInjector] corrupts those.
  /// A disk that has failed may hold less than was seen, so that the journal is needed.
  private void journal(BrokerMachine broker, int bits, long downMs) {
    if (!broker.runs() || broker.faults().hasFailed()) {
      return;
    }
    broker.end(broker.machine()::kill, downMs);
    for (SimMedium medium : broker.media()) {
      medium.settle();
      BitFlipper rot = new BitFlipper(medium, world.random());
      List<String> files = rot.files(BitFlipper.JOURNAL_FILES);
      List<BitSet> sole =
          files.stream().map(path -> JournalCopies.soleSectors(medium, rot.bytes(path))).toList();
      for (int i = 0; i < bits; i++) {
        if (i == 0 && medium.exists(JOURNAL) && world.random().chance(20)) {
          if (rot.bytes(JOURNAL).limit() >= JOURNAL_HEADS_BYTES) {
            rot.flip(JOURNAL, world.random().nextInt(JOURNAL_HEADS_BYTES));
          }
        } else if (!files.isEmpty()) {
          int index = world.random().nextInt(files.size());
          flipOutside(rot, files.get(index), sole.get(index));
        }
      }
    }
  }

  private void flipOutside(BitFlipper rot, String path, BitSet sparedSectors) {
    int size = rot.bytes(path).limit();
    if (size > 0) {
      int position = world.random().nextInt(size);
      if (!sparedSectors.get(position / Folder.SECTOR_BYTES)) {
        rot.flip(path, position);
      }
    }
  }

  /// Flips a bit in the metadata: the broker must refuse to start until the file is put right.
  private void metadata(BrokerMachine broker, long ms) {
    broker.end(broker.machine()::kill, 100);
    BitFlipper rot = rots(broker).getFirst();
    List<String> files = rot.files(BitFlipper.METADATA);
    // Beyond one log and one snapshot, some are superseded, and no start reads them.
    if (broker.runs() || files.isEmpty() || files.size() > 2) {
      return;
    }
    String path = files.get(world.random().nextInt(files.size()));
    ByteBuffer bytes = rot.bytes(path);
    int reported = path.endsWith(".log") ? lastGroup(bytes) : bytes.limit();
    if (reported <= 0) {
      return;
    }
    int position = world.random().nextInt(reported);
    int bit = world.random().nextInt(8);
    chronicle.log(() -> "bit %d of byte %d of %s flips".formatted(bit, position, path));
    rot.flip(path, position, bit);
    broker.mustRefuse("corrupt metadata");
    repairs.in(
        ms,
        () -> {
          chronicle.log(() -> path + " is restored");
          rot.flip(path, position, bit);
          broker.mayServe();
        });
  }

  /// The start of the last group. Corruption in it can't be distinguished from a torn,
  /// unacknowledged write.
  private static int lastGroup(ByteBuffer log) {
    int last = 0;
    int position = LOG_HEADER_BYTES;
    while (position + 8 <= log.limit() && log.getInt(position) == GROUP_MAGIC) {
      last = position;
      position += log.getInt(position + 4);
    }
    return last;
  }
}
