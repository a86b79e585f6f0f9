package barnabas.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that a broker's code takes the heap's size from the heap budget (ADR 34). A limit that a
/// class derives directly from the JVM's maximum heap is missing from the budget, so all limits
/// together could exceed the heap unnoticed.
class HeapSizeTest {
  private static final List<Reader> ALLOWED =
      List.of(
          new Reader("runtime/sockets/", "ProcessHeap.java", "gives the budget its size"),
          new Reader("runtime/process/", "GarbageWatch.java", "names a child's heap in a message"),
          new Reader(
              "services/schemas/core/",
              "Limits.java",
              "is part of Connect's converters, which have no core module"),
          new Reader("services/sql/", ".java", "runs in child processes with their own heaps"),
          new Reader("services/tables/writer/", ".java", "is a child process with its own heap"),
          new Reader("tools/", "ConsumeRun.java", "runs in a command's own process"));

  private final List<String> readers =
      Sources.java().stream()
          .map(file -> Sources.ROOT.relativize(file).toString())
          .filter(file -> file.contains("/src/main/") && !file.startsWith("workshop/"))
          .filter(file -> Sources.read(Sources.ROOT.resolve(file)).contains("maxMemory"))
          .toList();

  @Test
  void onlyTheBudgetAndOtherProcessesReadTheHeapSize() {
    assertThat(readers)
        .filteredOn(file -> ALLOWED.stream().noneMatch(each -> each.covers(file)))
        .as("files that must use HeapBudget or ProcessHeap")
        .isEmpty();
  }

  @Test
  void everyEntryOfTheAllowListIsStillNeeded() {
    assertThat(ALLOWED).filteredOn(each -> readers.stream().noneMatch(each::covers)).isEmpty();
  }

  /// An exception to the rule: the files below `folder` whose names end with `ending` may read the
  /// heap's size.
  private record Reader(String folder, String ending, String reason) {
    boolean covers(String file) {
      return file.startsWith(folder) && file.endsWith(ending);
    }
  }
}
