package barnabas.world;

/// A reference-counted file. The opener and each unsent slice hold a lease, and releasing the last
/// one closes the file.
public interface LeasedFile extends DiskFile {

  /// Releases a lease.
  void endLease();
}
