package barnabas.coordinator.transaction;

import barnabas.metadata.config.RegexLimits;
import barnabas.wire.ListTransactionsRequest;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The filters of a ListTransactions request. Immutable.
public final class TransactionFilter {
  private static final int PATTERN_CHARS_MAX = 4_096;

  /// States of Apache Kafka that no id is ever in here.
  private static final List<String> OTHER_STATES = List.of("Dead", "PrepareEpochFence");

  private final SortedSet<String> states;
  private final SortedSet<Long> producerIds;
  private final long durationMs;
  private final @Nullable Pattern pattern;

  private TransactionFilter(ListTransactionsRequest request, @Nullable Pattern pattern) {
    this.states = new TreeSet<>(request.stateFilters());
    this.producerIds = new TreeSet<>(request.producerIdFilters());
    this.durationMs = request.durationFilter();
    this.pattern = pattern;
  }

  /// The filter of a request; null if its pattern is invalid or too costly.
  public static @Nullable TransactionFilter of(ListTransactionsRequest request) {
    String regex = request.transactionalIdPattern();
    if (regex == null || regex.isEmpty()) {
      return new TransactionFilter(request, null);
    }
    try {
      return RegexLimits.faultOf(regex, PATTERN_CHARS_MAX) != null
          ? null
          : new TransactionFilter(request, Pattern.compile(regex));
    } catch (PatternSyntaxException _) {
      return null;
    }
  }

  /// The states that were asked for and don't exist.
  public List<String> unknownStates() {
    List<String> unknown = new ArrayList<>(states);
    unknown.removeAll(OTHER_STATES);
    for (TransactionState state : TransactionState.values()) {
      unknown.remove(state.kafkaName);
    }
    return unknown;
  }

  boolean takes(String transactionalId, Transaction transaction, long nowMs) {
    return (states.isEmpty() || states.contains(transaction.state().kafkaName))
        && (producerIds.isEmpty() || producerIds.contains(transaction.producer().id()))
        && (durationMs < 0 || nowMs - transaction.startMs() > durationMs)
        && (pattern == null || pattern.matches(transactionalId));
  }
}
