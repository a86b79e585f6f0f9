package barnabas.process;

/// Sends messages to the broker. Callable on any thread.
public interface Pipe {
  /// The broker drops a line of 32 KiB, and a letter may take nine bytes there.
  int LETTERS_MAX = 3_000;

  void send(Message.Kind kind, String... fields);

  static String shortened(String text) {
    return text.length() <= LETTERS_MAX ? text : text.substring(0, LETTERS_MAX) + "…";
  }
}
