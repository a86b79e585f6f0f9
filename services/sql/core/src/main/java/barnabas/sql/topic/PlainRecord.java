package barnabas.sql.topic;

import barnabas.application.Received;

/// An undecoded record.
public record PlainRecord(Received record) implements Timed {
  @Override
  public long timeMs() {
    return record.timestampMs();
  }
}
