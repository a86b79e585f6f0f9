package barnabas.console.api;

import barnabas.admin.connection.RecordSender;
import barnabas.admin.queues.DeadLetter;
import barnabas.admin.queues.DeadLetterFilter;
import barnabas.admin.queues.DeadLetters;
import barnabas.admin.queues.QueueReport;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.records.RecordMemory;
import barnabas.console.user.ApiError;
import barnabas.http.Permit;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The routes for share groups and their dead letters.
final class QueueRoutes {
  private static final int RECORDS_MAX = 100;
  private static final long SEARCH_NANOS_MAX = 10_000_000_000L;

  record QueueList(List<QueueReport.QueueSummary> queues) {}

  /// Selects dead letters that were not sent again. All conditions must hold.
  record LetterQuery(@Nullable String key, @Nullable String text, @Nullable String reason) {
    DeadLetterFilter filter(Set<String> ids) {
      return new DeadLetterFilter(null, key, text, reason, Long.MIN_VALUE, ids, false);
    }
  }

  /// @param more whether further letters match, or were not searched in time
  record LetterList(List<DeadLetter> letters, boolean more) {}

  /// @param ids of single letters; absent for all that match
  /// @param confirm the group's id
  record Resend(LetterQuery filter, @Nullable List<String> ids, String confirm) {}

  private QueueRoutes() {}

  static void addTo(Routes routes, HeapBudget heap, RecordMemory memory) {
    // A request holds a batch, a letter and the ids of all letters that were sent again.
    var readers = new Semaphore(1, true);
    routes.reads(
        "GET queues",
        "Lists the share groups.",
        QueueList.class,
        call -> new QueueList(QueueReport.list(call.admin())));
    routes.reads(
        "GET queues/{group}",
        "Describes a share group's workers and waiting records.",
        QueueReport.class,
        call -> QueueReport.of(call.admin(), call.path("group"), RECORDS_MAX));
    routes.reads(
        "GET queues/{group}/dead-letters",
        "Lists the first dead letters that were not sent again.",
        LetterQuery.class,
        LetterList.class,
        (call, query) -> inTurn(readers, memory, () -> letters(call, query, heap)));
    routes.changes(
        "POST queues/{group}/resend",
        "Appends dead letters to their partitions again.",
        Resend.class,
        DeadLetters.Resent.class,
        (call, resend) -> inTurn(readers, memory, () -> resend(call, resend, heap)));
  }

  private static <T> T inTurn(Semaphore readers, RecordMemory memory, Supplier<T> reading)
      throws InterruptedException {
    try (var _ = Permit.take(readers, 1);
        var _ = memory.turn()) {
      return reading.get();
    }
  }

  private static LetterList letters(Call call, LetterQuery query, HeapBudget heap) {
    List<DeadLetter> letters = new ArrayList<>();
    long endNanos = System.nanoTime() + SEARCH_NANOS_MAX;
    BooleanSupplier hasTime = () -> System.nanoTime() - endNanos < 0;
    new DeadLetters(call.admin(), call.path("group"), heap.bytesOfOne(Share.CONSOLE_NOTES))
        .list(
            query.filter(Set.of()),
            hasTime,
            letter -> letters.add(letter) && letters.size() <= RECORDS_MAX);
    return new LetterList(
        letters.subList(0, Math.min(RECORDS_MAX, letters.size())),
        letters.size() > RECORDS_MAX || !hasTime.getAsBoolean());
  }

  private static DeadLetters.Resent resend(Call call, Resend resend, HeapBudget heap) {
    String group = call.confirmed("group", resend.confirm);
    if (resend.ids != null && resend.ids.isEmpty()) {
      throw ApiError.invalid("Give at least one id, or leave out 'ids' for all letters.");
    }
    return new DeadLetters(call.admin(), group, heap.bytesOfOne(Share.CONSOLE_NOTES))
        .resend(
            resend.filter.filter(resend.ids == null ? Set.of() : Set.copyOf(resend.ids)),
            records -> call.user().send(records).stream().map(RecordSender.Sent::failure).toList());
  }
}
