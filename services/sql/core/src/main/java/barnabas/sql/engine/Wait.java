package barnabas.sql.engine;

import java.io.Serializable;
import java.util.List;

/// A condition that a [Job] waits for before it reads a topic that another query writes.
///
/// A join that reads ahead of the writers of its inputs misses the matches that are still in
/// flight. So a job with a join waits for each writer. For some other jobs it is enough to wait for
/// the topic's open transactions.
///
/// The catalogue and the signals to Flink's process hold a wait as text: `ID TOPIC`, or `TOPIC`.
/// Neither an id nor a topic can contain a space. Only this type reads and writes that text.
public sealed interface Wait extends Serializable {
  String topic();

  /// Waits until a query has processed its earlier input, and written the results to the topic.
  record ForQuery(String id, String topic) implements Wait {}

  /// Waits for the topic's open transactions, but not for the query that writes the topic.
  record ForTransactions(String topic) implements Wait {}

  static List<Wait> decode(List<String> texts) {
    return texts.stream().map(Wait::parse).toList();
  }

  static List<String> encode(List<Wait> waits) {
    return waits.stream().map(Wait::text).toList();
  }

  private static Wait parse(String text) {
    int space = text.indexOf(' ');
    return space < 0
        ? new ForTransactions(text)
        : new ForQuery(text.substring(0, space), text.substring(space + 1));
  }

  private static String text(Wait wait) {
    return switch (wait) {
      case ForQuery(String id, String topic) -> id + " " + topic;
      case ForTransactions(String topic) -> topic;
    };
  }
}
