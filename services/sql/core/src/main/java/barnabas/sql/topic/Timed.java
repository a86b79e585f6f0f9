package barnabas.sql.topic;

/// An element with a timestamp.
public interface Timed {
  long timeMs();
}
