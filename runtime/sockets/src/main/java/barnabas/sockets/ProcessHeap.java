package barnabas.sockets;

import barnabas.world.HeapBudget;

/// The heap of this process: the size that a [HeapBudget] divides. Callable on any thread.
///
/// If each class took its own fraction of the JVM's heap, the budget would not list those limits,
/// and together they could exceed the heap unnoticed. So the code of a broker learns the heap's
/// size only here. Code that also runs outside a node has no [HeapBudget] object, and gets the
/// limit of its share from [#bytes].
public final class ProcessHeap {
  public static final long BYTES = Runtime.getRuntime().maxMemory();

  private ProcessHeap() {}

  /// The normal limit of a share of the heap, which applies while there is no shortage of memory.
  public static long bytes(HeapBudget.Share share) {
    return share.of(BYTES);
  }
}
