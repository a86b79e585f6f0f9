package barnabas.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.log.file.JournalFiles;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;

/// The place of a text in the journal's files.
record JournalText(String path, int position) {
  /// The last occurrence in the newest file that has the text.
  static JournalText find(SimMedium disk, String text) throws IOException {
    for (String name : disk.list(JournalFiles.FOLDER).stream().sorted().toList().reversed()) {
      String path = JournalFiles.FOLDER + "/" + name;
      int position = ISO_8859_1.decode(disk.bytes(path)).toString().lastIndexOf(text);
      if (position >= 0) {
        return new JournalText(path, position);
      }
    }
    throw new AssertionError("the journal lacks " + text);
  }
}
