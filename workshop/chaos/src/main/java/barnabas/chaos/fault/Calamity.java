package barnabas.chaos.fault;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/// A fault that a scenario can inject. Afterwards the broker is serving, or will recover by itself.
///
/// @param weight its relative frequency
public record Calamity(String name, int weight, Deed deed) {
  /// Picks a random fault, by weight.
  static Calamity draw(List<Calamity> calamities, SplittableRandom chance) {
    int draw = chance.nextInt(calamities.stream().mapToInt(Calamity::weight).sum());
    int index = 0;
    while (draw >= calamities.get(index).weight) {
      draw -= calamities.get(index++).weight;
    }
    return calamities.get(index);
  }

  /// Injects the fault.
  public interface Deed {
    void strike() throws IOException, InterruptedException;
  }
}
