package barnabas.connect.installer;

/// Why a plugin can't be installed, in one line for the user.
final class NotInstalled extends Exception {
  NotInstalled(String line) {
    super(line, null, false, false);
  }
}
