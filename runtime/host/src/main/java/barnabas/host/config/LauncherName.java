package barnabas.host.config;

/// What the user types to call this program: `./barnabas` in the sources' folder, as all texts have
/// it, or what the launcher of an installed package says.
public final class LauncherName {

  private static final String IN_TEXTS = "./barnabas ";
  private static final String TYPED = System.getProperty("barnabas.command", "./barnabas") + " ";

  private LauncherName() {}

  /// A text with the name that the user types.
  public static String in(String text) {
    return text.replace(IN_TEXTS, TYPED);
  }
}
