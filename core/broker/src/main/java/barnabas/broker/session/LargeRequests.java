package barnabas.broker.session;

import barnabas.wire.ApiKey;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Queues one loop's requests that would hold it for too long, and has a worker thread decode them,
/// and build and encode their responses. Owned by that loop.
///
/// A task may use only immutable values, such as an image. A small task runs at once on the loop,
/// as does every task of a controller listener, which has lower limits of its own.
///
/// Memory is bounded: a loop works on one [LargeRequest] at a time, its connection starts no other
/// request meanwhile, and [LargeResponseMemory] limits the encoded responses.
public final class LargeRequests {
  /// The most entries of a task that runs on the loop. An entry is the work of describing one
  /// partition: about a microsecond before the code is compiled.
  public static final int SMALL_ENTRIES_MAX = 2_000;

  private static final int REQUEST_BYTES_PER_ENTRY = 8;

  private final Loop loop;
  private final WriterPool writers;
  private final Work work;
  private final LargeResponseMemory memory;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /// The requests of [#inTurn]; the first of each API is running.
  private final Map<ApiKey, ArrayDeque<Runnable>> turns = new EnumMap<>(ApiKey.class);

  private boolean busy;
  private boolean continuing;

  private LargeRequests(Loop loop, WriterPool writers, Work work, LargeResponseMemory memory) {
    this.loop = loop;
    this.writers = writers;
    this.work = work;
    this.memory = memory;
  }

  /// Enables large requests on the loops of a node, before any of them is used.
  ///
  /// @param pools that of each loop
  public static void enable(List<Loop> loops, List<WriterPool> pools, Work work) {
    long bytesMax = Math.min(pools.getFirst().bytesMax() * pools.size() / 2, 1 << 30);
    List<LargeRequests> all = new ArrayList<>();
    var memory = new LargeResponseMemory(loops.getFirst(), all, (int) bytesMax);
    for (int i = 0; i < loops.size(); i++) {
      all.add(new LargeRequests(loops.get(i), pools.get(i), work, memory));
      pools.get(i).setLargeRequests(all.getLast());
    }
  }

  /// The entries that decoding a request's body counts as.
  public static int entriesOfBody(RequestContext context) {
    Reader body = context.bodyAgain();
    return body == null ? 0 : body.remaining() / REQUEST_BYTES_PER_ENTRY;
  }

  /// The size limit of a response.
  public static int responseBytesMax(RequestContext context) {
    LargeRequests queue = of(context);
    return queue == null ? Integer.MAX_VALUE : queue.memory.bytesMax();
  }

  /// Computes a value for a request. A call of [#answer] within `then` does not queue again, so
  /// that decoded requests do not pile up.
  ///
  /// @param entries an estimate of the task's work
  /// @param then called on the loop, unless the request has failed or its connection is closed
  public static <T> void compute(
      RequestContext context, long entries, Function<Permissions, T> task, Consumer<T> then) {
    LargeRequests queue = of(context);
    if (queue == null || entries <= SMALL_ENTRIES_MAX) {
      then.accept(task.apply(context));
    } else {
      LargeRequest request = new LargeRequest(context, queue);
      queue.add(context, () -> request.compute(task, then));
    }
  }

  /// Builds and sends a response without records. Its lists may create their elements on demand;
  /// they are read three times.
  ///
  /// @param entries an estimate of the work of building and encoding it
  public static void answer(
      RequestContext context, long entries, Function<Permissions, ResponseMessage> response) {
    LargeRequests queue = of(context);
    if (queue == null || entries <= SMALL_ENTRIES_MAX) {
      context.answer(response.apply(context));
    } else {
      LargeRequest request = new LargeRequest(context, queue);
      queue.add(context, () -> request.answer(response));
    }
  }

  /// Starts a request once the loop's earlier ones of its API are answered. For requests that copy
  /// much state from other loops.
  public static void inTurn(RequestContext context, Runnable start) {
    LargeRequests queue = of(context);
    if (queue == null) {
      start.run();
      return;
    }
    ArrayDeque<Runnable> line = queue.turns.computeIfAbsent(context.key(), _ -> new ArrayDeque<>());
    context.session().inFlight().holdBackDuring(context);
    line.addLast(
        () -> {
          context.whenAnswered(() -> queue.loop.post(() -> endTurn(line)));
          context.step(context.session().isClosing() ? context::answerNothing : start);
        });
    if (line.size() == 1) {
      line.getFirst().run();
    }
  }

  Loop loop() {
    return loop;
  }

  Work work() {
    return work;
  }

  LargeResponseMemory memory() {
    return memory;
  }

  /// Sets this loop's part of the memory of all large responses. Callable on any loop.
  void setShare(long bytes) {
    loop.post(() -> writers.setLargeBytes(bytes));
  }

  /// Runs a step of the present request, whose further tasks go first.
  void continueWith(Runnable step) {
    continuing = true;
    try {
      step.run();
    } finally {
      continuing = false;
    }
  }

  /// Ends the present task, and starts the next.
  void next() {
    Runnable task = waiting.pollFirst();
    busy = task != null;
    if (task != null) {
      loop.post(task);
    }
  }

  private static @Nullable LargeRequests of(RequestContext context) {
    return context.session().listenerContext().writers().largeRequests();
  }

  private static void endTurn(ArrayDeque<Runnable> line) {
    line.removeFirst();
    if (!line.isEmpty()) {
      line.getFirst().run();
    }
  }

  private void add(RequestContext context, Runnable task) {
    context.session().inFlight().holdBackDuring(context);
    if (continuing) {
      waiting.addFirst(task);
    } else {
      waiting.addLast(task);
    }
    if (!busy) {
      next();
    }
  }
}
