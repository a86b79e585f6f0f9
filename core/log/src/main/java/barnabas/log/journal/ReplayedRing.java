package barnabas.log.journal;

import barnabas.world.DiskFile;

/// The state from which a journal resumes: the open ring file and its new header, already written.
/// Passed from the replay to the [Journal].
public final class ReplayedRing {
  private final DiskFile file;
  private final JournalHeader head;

  ReplayedRing(DiskFile file, JournalHeader head) {
    this.file = file;
    this.head = head;
  }

  DiskFile file() {
    return file;
  }

  JournalHeader head() {
    return head;
  }
}
