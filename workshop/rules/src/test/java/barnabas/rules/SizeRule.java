package barnabas.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;

/// Compares the sizes of files, methods and packages with their limits and a list of exceptions.
///
/// A limit is advice. Code that exceeds a limit is either split into its separate ideas, or listed
/// as an exception with the reason why it is better in one piece. An exception that is no longer
/// needed is a fault too, so the list always says what is large today.
final class SizeRule {

  enum Kind {
    FILE(500, "lines"),
    METHOD(60, "lines"),
    PACKAGE(45, "files");

    private final int limit;
    private final String unit;

    Kind(int limit, String unit) {
      this.limit = limit;
      this.unit = unit;
    }
  }

  /// The size of one file, method or package. Overloaded methods have the same name, so they share
  /// one entry in the list of exceptions.
  record Size(Kind kind, String name, long count) {

    /// The key in `size-exceptions.txt`: the kind and the name.
    String subject() {
      return kind.name().toLowerCase(Locale.ROOT) + " " + name;
    }
  }

  /// Returns one line for each fault. `exceptions` has the form of `size-exceptions.txt`.
  static List<String> faults(List<Size> sizes, String exceptions) {
    var overLimit = new TreeMap<String, Size>();
    for (Size size : sizes) {
      if (size.count() > size.kind().limit) {
        overLimit.put(size.subject(), size);
      }
    }
    var faults = new ArrayList<String>();
    Set<String> listed = new HashSet<>();
    for (String entry : entries(exceptions)) {
      String[] parts = entry.split(":", 2);
      String subject = parts[0].strip();
      if (parts.length < 2 || parts[1].isBlank()) {
        faults.add(subject + ": the entry has no reason");
      }
      if (!listed.add(subject)) {
        faults.add(subject + ": listed twice");
      } else if (!overLimit.containsKey(subject)) {
        faults.add(subject + ": the entry is no longer needed");
      }
    }
    overLimit.keySet().removeAll(listed);
    for (Size size : overLimit.values()) {
      faults.add(
          "%s: %d %s, more than %d; split it along an idea, or list it with a reason"
              .formatted(size.subject(), size.count(), size.kind().unit, size.kind().limit));
    }
    return faults;
  }

  private static List<String> entries(String exceptions) {
    return exceptions.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
  }

  private SizeRule() {}
}
