package barnabas.client;

import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataResponse;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Makes a listing from all coordinators complete. Owned by the admin's loop.
///
/// A broker lists only the partitions of the coordinators' topic that it leads. If a partition has
/// no leader, or its leader changes between two brokers' answers, its entries are missing without
/// an error. So a listing counts only if all brokers name the same leaders before and after it.
///
/// If the topic does not exist, or this client may not describe it, no leaders are named, and the
/// first listing counts.
record CoordinatorListing(Admin admin, String topic) {

  /// A partition's leader, as one broker knows it.
  private record Leader(int partition, int id, int epoch) {}

  /// Repeats `listing` until it is complete, or until `default.api.timeout.ms` expires.
  <T> void complete(Consumer<Reply<T>> listing, Reply<T> outcome) {
    Retrying.<T>until(
        admin.cluster(),
        attempt -> leaders(attempt.after(before -> list(before, listing, attempt))),
        outcome);
  }

  private <T> void list(Set<Leader> before, Consumer<Reply<T>> listing, Reply<T> attempt) {
    listing.accept(
        attempt.after(
            found ->
                leaders(
                    attempt.after(
                        after -> {
                          if (after.equals(before)) {
                            attempt.answered(found);
                          } else {
                            refuse(attempt);
                          }
                        }))));
  }

  /// Fails unless each partition has a leader on which all brokers agree.
  private void leaders(Reply<Set<Leader>> outcome) {
    admin.everywhere(
        admin.cluster().question(List.of(topic), false),
        _ -> ErrorCode.NONE,
        response -> List.of(leadersIn(response)),
        outcome.after(
            views -> {
              Set<Leader> first = views.isEmpty() ? Set.of() : views.getFirst();
              if (views.stream().allMatch(first::equals)
                  && first.stream().allMatch(each -> each.id != Topology.NO_LEADER)) {
                outcome.answered(first);
              } else {
                refuse(outcome);
              }
            }));
  }

  private static Set<Leader> leadersIn(MetadataResponse response) {
    return response.topics().stream()
        .flatMap(each -> each.partitions().stream())
        .map(each -> new Leader(each.partitionIndex(), each.leaderId(), each.leaderEpoch()))
        .collect(Collectors.toUnmodifiableSet());
  }

  private void refuse(Reply<?> attempt) {
    attempt.failed(
        ErrorCode.COORDINATOR_NOT_AVAILABLE,
        "the list would be incomplete, since a partition of " + topic + " has no stable leader");
  }
}
