package barnabas.replica;

import java.util.ArrayList;
import java.util.List;

/// Writes down the answers to appends, such as `2 NONE` for the one in slot 2.
final class Answers implements AppendListener {
  final List<String> heard = new ArrayList<>();

  @Override
  public void appended(int slot, AppendAnswer answer) {
    heard.add(slot + " " + answer.error());
  }

  @Override
  public boolean awaits(int slot) {
    return heard.stream().noneMatch(each -> each.startsWith(slot + " "));
  }
}
