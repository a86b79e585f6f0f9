package barnabas.process.text;

/// The command name to show in messages: `./barnabas` in a source checkout, or the name that an
/// installed package's launcher supplies.
public final class LauncherName {

  private static final String IN_TEXTS = "./barnabas ";
  private static final String TYPED = System.getProperty("barnabas.command", "./barnabas") + " ";

  private LauncherName() {}

  /// Replaces `./barnabas` in a text with the command name.
  public static String in(String text) {
    return text.replace(IN_TEXTS, TYPED);
  }
}
