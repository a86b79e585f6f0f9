package barnabas.connect.installer;

/// Thrown when a plugin cannot be installed. The message is one line for the user.
final class NotInstalled extends Exception {
  NotInstalled(String line) {
    super(line, null, false, false);
  }
}
