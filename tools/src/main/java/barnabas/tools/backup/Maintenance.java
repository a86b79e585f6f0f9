package barnabas.tools.backup;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.record.ImportedBatches;
import barnabas.record.MalformedBatchException;
import barnabas.tools.output.Progress;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.WorkQueue;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// Verifies and prunes a repository, without a cluster.
record Maintenance(Repository repository, Terminal terminal) {
  /// Reads each piece once, however many backups have it.
  ///
  /// @return whether all can be restored
  boolean verify(List<String> ids) {
    Set<Manifest.Piece> checked = new HashSet<>();
    Map<Manifest.Piece, String> faults = new ConcurrentHashMap<>();
    boolean allIntact = true;
    boolean newestIsDamaged = false;
    for (String id : ids) {
      SortedSet<String> found = new TreeSet<>();
      try {
        Manifest manifest = repository.manifest(id);
        check(manifest.pieces().filter(checked::add).toList(), faults);
        for (Manifest.StoredTopic topic : manifest.topics()) {
          topic.partitions().stream()
              .flatMap(partition -> partition.pieces().stream())
              .filter(faults::containsKey)
              .forEach(
                  piece ->
                      found.add("topic " + topic.definition().name() + ": " + faults.get(piece)));
        }
      } catch (ToolFailure damaged) {
        found.add(String.valueOf(damaged.getMessage()));
      }
      terminal.println(id + (found.isEmpty() ? " is intact" : " is damaged"));
      found.forEach(line -> terminal.println("  " + line));
      allIntact &= found.isEmpty();
      newestIsDamaged = !found.isEmpty();
    }
    if (newestIsDamaged && !faults.isEmpty()) {
      terminal.println("later backups would share the damage; make the next one with --full");
    }
    return allIntact;
  }

  /// Deletes the backups from before a time, except for the newest `keep`.
  void prune(int keep, long beforeMs, boolean execute) {
    List<String> ids = repository.ids();
    List<String> old =
        ids.stream()
            .limit(Math.max(0, ids.size() - keep))
            .filter(id -> Repository.timeOf(id) < beforeMs)
            .toList();
    SortedMap<String, Long> unused = new TreeMap<>();
    if (!ids.isEmpty()) {
      // Later packs may be those of a running backup.
      unused.putAll(repository.packs().headMap(ids.getLast()));
    }
    Stream.concat(
            ids.stream().filter(id -> !old.contains(id)).map(repository::manifest),
            Stream.ofNullable(repository.unfinished()))
        .flatMap(Manifest::pieces)
        .forEach(piece -> unused.remove(piece.pack()));
    old.forEach(terminal::println);
    if (execute) {
      old.forEach(repository::delete);
      unused.keySet().forEach(repository::deletePack);
    }
    terminal.println(
        (execute ? "deleted %s, and %s" : "--execute would delete %s, and %s")
            .formatted(
                Counts.of(old.size(), "backup"),
                Sizes.format(unused.values().stream().mapToLong(Long::longValue).sum())));
  }

  private void check(List<Manifest.Piece> pieces, Map<Manifest.Piece, String> faults) {
    double total = pieces.stream().mapToLong(Manifest.Piece::length).sum();
    var bytes = new LongAdder();
    var queue = new WorkQueue<>(pieces);
    try (Progress progress = terminal.progress()) {
      queue.run(
          () -> {
            while (queue.next() instanceof Manifest.Piece piece) {
              try {
                var _ = ImportedBatches.of(repository.batches(piece));
              } catch (ToolFailure | MalformedBatchException fault) {
                faults.put(piece, String.valueOf(fault.getMessage()));
              }
              bytes.add(piece.length());
            }
          },
          () -> progress.report(bytes.sum() >> 20, "MiB verified", bytes.sum() / total));
    }
  }
}
