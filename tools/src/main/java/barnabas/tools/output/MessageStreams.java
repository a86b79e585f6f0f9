package barnabas.tools.output;

import barnabas.process.text.LauncherName;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/// Streams for messages and help that replace `./barnabas` with the name by which the user invoked
/// the program.
public final class MessageStreams {

  /// A stream for messages.
  static final class Messages extends EscapingStream {
    Messages(PrintStream stream) {
      super(stream, true);
    }

    @Override
    public void println(String text) {
      super.println(LauncherName.in(text));
    }
  }

  /// A writer for help texts.
  public static PrintWriter help(OutputStream stream) {
    return new PrintWriter(stream, true, StandardCharsets.UTF_8) {
      @Override
      public void write(String text) {
        super.write(LauncherName.in(text));
      }
    };
  }

  private MessageStreams() {}
}
