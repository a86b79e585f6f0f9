package barnabas.world;

/// Divides a node's heap among everything that clients could otherwise grow without bound (ADR 34).
///
/// The shares add up to more than the heap, since few nodes use many of them. So their owners count
/// their use in [HeapAccount]s, and while the total is above a threshold, lower limits apply.
///
/// @param heapBytes the heap of the whole process
/// @param loops the number of loops that divide each share; 1 for an owner that serves all
public record HeapBudget(long heapBytes, int loops, Usage usage) {
  /// The rest is for the shares without an account, and for work in progress.
  private static final int THRESHOLD_DIVISOR = 3;

  /// The heap of a node without clients, which matters in a small one.
  private static final int BASE_BYTES = 24 << 20;

  /// An account reports its use in steps of this part of the heap, so that loops seldom write to
  /// shared memory.
  private static final int STEP_DIVISOR = 1_024;

  /// The users of the heap. Each has the divisor of its limit, and may have another for while the
  /// heap is short.
  public enum Share {
    /// The controller limits their number. No more than this share is counted, so that they alone
    /// do not make the heap short.
    PARTITIONS(5, 48),
    GROUP_MEMBERS(12, 48),
    /// Committed offsets and the other stored state of groups.
    GROUP_STATE(6, 24),
    /// Transactional ids and their open transactions.
    TRANSACTIONS(6, 24),
    /// The unfinished records of share groups, and their cached batches.
    QUEUES(12, 48),
    /// The batches of share fetches and dead letters, from their read until they are sent.
    DELIVERIES(12, 24),
    FETCH_SESSIONS(12, 48),
    WAITING_FETCHES(12, 48),
    /// Decoded requests until they are answered, without produce and fetch requests.
    REQUESTS(12, 48),
    PRODUCE_REQUESTS(12, 24),
    /// One request's list elements, beside the constant limit on their number.
    ONE_REQUEST(1, 24),
    /// The schema registry's versions.
    SCHEMAS(8, 32),
    PARSED_SCHEMAS(8, 16),
    /// Never lowered, since a producer that is forgotten may have its retry stored twice.
    PRODUCERS(6),
    /// The places of appends in the journal, until a checkpoint stores them.
    EXTENTS(24),

    /// Fetch requests for many partitions, while they are decoded.
    FETCH_REQUESTS(12),
    /// Recompressed batches, until they are written.
    BATCHES(12, 48),
    /// The cached manifests, pages and footers of tiered partitions.
    REMOTE_INDEXES(16, 64),
    /// The key maps of compaction.
    COMPACTION(8, 64),
    /// The engines of open connections.
    TLS_CONNECTIONS(4, 32),
    TLS_BUFFERS(6, 48),
    CLIENT_METRICS(32),
    /// The records in the console's requests and responses.
    CONSOLE_RECORDS(12, 48),
    /// The ids of the dead letters that were sent again, while the console reads a queue's letters.
    CONSOLE_NOTES(8, 32),
    /// The one key or value that the console converts by its schema.
    CONSOLE_CONVERSION(16, 32),
    /// A batch that a queue or the console reads alone, since it exceeds their usual memory.
    LARGE_BATCH(6, 16);

    private final int divisor;
    private final int shortDivisor;

    Share(int divisor) {
      this(divisor, divisor);
    }

    Share(int divisor, int shortDivisor) {
      this.divisor = divisor;
      this.shortDivisor = shortDivisor;
    }

    /// Its limit in a heap of this size, over all loops.
    public long of(long heapBytes) {
      return heapBytes / divisor;
    }

    /// The same while the heap is short.
    public long ofShort(long heapBytes) {
      return heapBytes / shortDivisor;
    }
  }

  /// The port to the total of a node's accounts. Callable on any thread of the node.
  public interface Usage {
    /// @param moreBytes negative if they are freed
    void add(long moreBytes);

    long bytes();
  }

  /// The budget of a node whose loops all run on one thread, as in the simulator.
  public static HeapBudget onOneThread(long heapBytes) {
    return new HeapBudget(heapBytes, 1, new PlainUsage());
  }

  /// The same budget for one of several loops.
  public HeapBudget dividedAmong(int loopCount) {
    return new HeapBudget(heapBytes, loopCount, usage);
  }

  /// This loop's part of a share.
  public long bytes(Share share) {
    return share.of(heapBytes / loops);
  }

  /// The present limit of a share that is not divided among the loops.
  public long bytesOfOne(Share share) {
    return isShort() ? share.ofShort(heapBytes) : share.of(heapBytes);
  }

  /// Opens the account for this loop's part of a share.
  public HeapAccount account(Share share) {
    return new HeapAccount(
        this,
        bytes(share),
        heapBytes / loops / share.shortDivisor,
        heapBytes / loops / STEP_DIVISOR);
  }

  /// Whether the lower limits apply.
  public boolean isShort() {
    return usage.bytes() > Math.max(heapBytes / 4, (heapBytes - BASE_BYTES) / THRESHOLD_DIVISOR);
  }

  private static final class PlainUsage implements Usage {
    private long bytes;

    @Override
    public void add(long moreBytes) {
      bytes += moreBytes;
    }

    @Override
    public long bytes() {
      return bytes;
    }
  }
}
