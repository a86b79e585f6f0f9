package barnabas.log.journal;

import barnabas.log.file.Lanes;
import barnabas.world.Disk;
import barnabas.world.EndMark;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Keeps the journal's [EndMark] close behind the written groups. Owned by the journal's loop.
final class EndMarker {
  /// The end mark follows a group within this time: no append waits for it, and it adds few syncs.
  private static final long MARK_MS = 200;

  private final GroupWrites writes;
  private final Disk disk;
  private final Loop loop;
  private final BooleanSupplier hasEnded;
  private final Consumer<IOException> failed;
  private boolean due;

  /// @param hasEnded whether the journal has failed, or is stopping
  EndMarker(
      GroupWrites writes,
      Disk disk,
      Loop loop,
      BooleanSupplier hasEnded,
      Consumer<IOException> failed) {
    this.writes = writes;
    this.disk = disk;
    this.loop = loop;
    this.hasEnded = hasEnded;
    this.failed = failed;
  }

  void schedule() {
    if (!due) {
      due = true;
      loop.after(MARK_MS, this::store);
    }
  }

  private void store() {
    if (hasEnded.getAsBoolean()) {
      return;
    }
    var mark = new EndMark(0, writes.nextGroup());
    disk.run(
        loop,
        Lanes.DIRECTORY,
        folder -> {
          mark.store(folder, JournalFormat.END_FILE);
          return mark;
        },
        Outcome.of(
            _ -> {
              due = false;
              if (writes.nextGroup() > mark.position()) {
                schedule();
              }
            },
            failed));
  }
}
