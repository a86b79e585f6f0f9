package barnabas.sockets;

import barnabas.world.HeapBudget;

/// The heap of this process: the size that a [HeapBudget] divides. Callable on any thread.
///
/// A class that takes its own fraction of the JVM's heap has a limit that the budget does not list,
/// and such limits can together exceed the heap without anyone noticing. So the code of a broker
/// learns the heap's size only here. Code that also runs without a node, and so has no budget
/// object, takes a share's limit from [#bytes].
public final class ProcessHeap {
  public static final long BYTES = Runtime.getRuntime().maxMemory();

  private ProcessHeap() {}

  /// The limit of a share while the heap is not short.
  public static long bytes(HeapBudget.Share share) {
    return share.of(BYTES);
  }
}
