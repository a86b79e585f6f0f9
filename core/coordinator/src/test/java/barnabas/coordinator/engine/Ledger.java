package barnabas.coordinator.engine;

import java.util.List;
import java.util.TreeMap;

/// A minimal state machine of accounts and deposits. Each deposit has an id, so that it can be
/// retried. Commands are `put NAME AMOUNT ID`, `sum NAME` and `many`.
final class Ledger implements Machine<Ledger.Put> {

  record Put(String name, int amount, String id) {
    @Override
    public String toString() {
      return id + ":" + name + "+" + amount;
    }
  }

  private final TreeMap<String, Integer> sums = new TreeMap<>();
  private final TreeMap<String, String> answers = new TreeMap<>();

  static MachineCommand<Ledger, Put, String> command(String line) {
    return ledger -> ledger.decide(line);
  }

  private Decision<Put, String> decide(String line) {
    String[] words = line.split(" ");
    return switch (words[0]) {
      case "put" -> put(words[1], Integer.parseInt(words[2]), words[3]);
      case "sum" -> Decision.answer(words[1] + "=" + sums.getOrDefault(words[1], 0));
      default -> throw new IllegalArgumentException(line);
    };
  }

  private Decision<Put, String> put(String name, int amount, String id) {
    String before = answers.get(id);
    return before != null
        ? Decision.answer(before + " again")
        : Decision.of(
            List.of(new Put(name, amount, id)), name + "=" + (sums.getOrDefault(name, 0) + amount));
  }

  @Override
  public void apply(Put put) {
    int sum = sums.merge(put.name(), put.amount(), Integer::sum);
    answers.put(put.id(), put.name() + "=" + sum);
  }

  @Override
  public void reset() {
    sums.clear();
    answers.clear();
  }
}
