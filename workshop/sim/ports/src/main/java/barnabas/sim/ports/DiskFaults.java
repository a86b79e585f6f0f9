package barnabas.sim.ports;

import java.util.Set;

/// The fault injection hook that every operation on a simulated disk passes through.
public interface DiskFaults {

  /// No faults at all.
  DiskFaults NONE = operation -> Fault.NONE;

  /// The same fault at every operation of these kinds.
  static DiskFaults always(Fault fault, Kind... kinds) {
    Set<Kind> affected = Set.of(kinds);
    return operation -> affected.contains(operation.kind()) ? fault : Fault.NONE;
  }

  /// Decides the fault for an operation, before it runs.
  Fault at(Operation operation);

  /// One operation of a disk.
  ///
  /// @param position in the file, 0 where there is none
  /// @param length bytes, 0 where there are none
  record Operation(Kind kind, String path, long position, int length) {}

  /// The kinds of operations.
  enum Kind {
    OPEN,
    READ,
    WRITE,
    /// A write to a file from `openDurable`.
    DURABLE_WRITE,
    RESIZE,
    SYNC,
    FOLDER_SYNC,
    LIST,
    MAKE_FOLDERS,
    RENAME,
    DELETE
  }

  /// The fault that is injected into an operation.
  sealed interface Fault {
    /// The operation succeeds normally.
    Fault NONE = new None();

    /// The error of a broken medium.
    static Fault broken() {
      return new Fails("Input/output error");
    }

    /// The error of a file system that is full.
    static Fault full() {
      return new Fails("No space left on device");
    }

    /// The error of a file system that went read-only.
    static Fault readOnly() {
      return new Fails("Read-only file system");
    }
  }

  /// It goes well.
  record None() implements Fault {}

  /// The operation throws an `IOException` with this message. A write may be partly done. After a
  /// failed sync, the affected pages count as clean although they are not durable.
  record Fails(String message) implements Fault {}

  /// The operation succeeds after this delay.
  record Slow(long nanos) implements Fault {}

  /// The operation succeeds, but not before this simulated time.
  record LateUntil(long nanos) implements Fault {}

  /// The operation never completes in this process run. Applies to a task in its own lane, or to a
  /// loop's write, read or sync.
  record Hangs() implements Fault {}

  /// A read returns wrong bytes: one bit is flipped in the result, not on the medium.
  record ReadsWrong() implements Fault {}

  /// The operation reports success, but a sync makes nothing durable and a durable write is an
  /// ordinary write. Shows that a test would detect a missing sync.
  record Lies() implements Fault {}
}
