package barnabas.console.api;

import barnabas.admin.queues.DeadLetter;
import barnabas.admin.queues.DeadLetterFilter;
import barnabas.admin.queues.DeadLetters;
import barnabas.admin.queues.QueueReport;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.records.RecordMemory;
import barnabas.console.records.UserSchemas;
import barnabas.console.user.ApiError;
import barnabas.http.Permit;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.rest.SchemaAccess;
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
record QueueRoutes(SchemaAccess registry, HeapBudget heap, RecordMemory memory) {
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
  /// @param force whether to send although other groups read the topic, and get the records too
  record Resend(
      LetterQuery filter, @Nullable List<String> ids, String confirm, @Nullable Boolean force) {}

  void addTo(Routes routes) {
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
        (call, query) -> inTurn(readers, memory, () -> letters(call, query)));
    routes.changes(
        "POST queues/{group}/resend",
        "Appends dead letters to their partitions again.",
        Resend.class,
        DeadLetters.Resent.class,
        (call, resend) -> inTurn(readers, memory, () -> resend(call, resend)));
  }

  private static <T> T inTurn(Semaphore readers, RecordMemory memory, Supplier<T> reading)
      throws InterruptedException {
    try (var _ = Permit.take(readers, 1);
        var _ = memory.turn()) {
      return reading.get();
    }
  }

  private LetterList letters(Call call, LetterQuery query) {
    List<DeadLetter> letters = new ArrayList<>();
    long endNanos = System.nanoTime() + SEARCH_NANOS_MAX;
    BooleanSupplier hasTime = () -> System.nanoTime() - endNanos < 0;
    deadLetters(call, call.path("group"))
        .list(
            query.filter(Set.of()),
            hasTime,
            letter -> letters.add(letter) && letters.size() <= RECORDS_MAX);
    return new LetterList(
        letters.subList(0, Math.min(RECORDS_MAX, letters.size())),
        letters.size() > RECORDS_MAX || !hasTime.getAsBoolean());
  }

  private DeadLetters deadLetters(Call call, String group) {
    return new DeadLetters(
        call.admin(),
        group,
        new RecordDecoder(new UserSchemas(registry, call.user().caller(), memory)),
        heap.bytesOfOne(Share.CONSOLE_NOTES));
  }

  private DeadLetters.Resent resend(Call call, Resend resend) {
    String group = call.confirmed("group", resend.confirm);
    if (resend.ids != null && resend.ids.isEmpty()) {
      throw ApiError.invalid("Give at least one id, or leave out 'ids' for all letters.");
    }
    DeadLetters letters = deadLetters(call, group);
    DeadLetterFilter filter =
        resend.filter.filter(resend.ids == null ? Set.of() : Set.copyOf(resend.ids));
    ApiError.requireForce(resend.force, () -> letters.otherReaders(filter));
    try (var sender = call.user().sender(DeadLetters.transactionalId(group))) {
      return letters.resend(filter, sender);
    }
  }
}
