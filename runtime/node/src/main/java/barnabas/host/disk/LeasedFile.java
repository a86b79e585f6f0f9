package barnabas.host.disk;

import barnabas.world.DiskFile;

/// A reference-counted file. The opener and each unsent slice hold a lease, and releasing the last
/// one closes the file.
sealed interface LeasedFile extends DiskFile permits HostFile, MemoryFile {

  /// Releases a lease.
  void endLease();
}
