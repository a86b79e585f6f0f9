package barnabas.replica;

import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendListener;
import java.util.ArrayList;
import java.util.List;

/// Writes down the answers to appends, such as `2 NONE` for the one in slot 2.
public final class Answers implements AppendListener {
  public final List<String> heard = new ArrayList<>();

  @Override
  public void appended(int slot, AppendAnswer answer) {
    heard.add(slot + " " + answer.error());
  }

  @Override
  public boolean awaits(int slot) {
    return heard.stream().noneMatch(each -> each.startsWith(slot + " "));
  }
}
