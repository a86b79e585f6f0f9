package barnabas.tools.output;

/// The width of text in a terminal, for aligning columns.
public final class TextWidth {
  private TextWidth() {}

  /// In cells. Approximate: terminals differ for some emoji.
  public static int of(String text) {
    int width = 0;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      int letter = text.codePointAt(i);
      width += letter < 0x300 ? 1 : width(letter);
    }
    return width;
  }

  private static int width(int letter) {
    int type = Character.getType(letter);
    if (type == Character.NON_SPACING_MARK || type == Character.FORMAT) {
      return 0;
    }
    boolean eastAsian =
        (letter >= 0x2e80 && letter <= 0xa4cf)
            || (letter >= 0xac00 && letter <= 0xd7a3)
            || (letter >= 0xff01 && letter <= 0xff60);
    return eastAsian || Character.isIdeographic(letter) || Character.isEmojiPresentation(letter)
        ? 2
        : 1;
  }
}
