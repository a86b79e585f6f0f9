package barnabas.chaos.fault;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/// Something that befalls the broker. When it is over the broker serves, or will by itself.
///
/// @param weight how often it comes, beside others
public record Calamity(String name, int weight, Deed deed) {
  /// One of them, by their weights.
  static Calamity draw(List<Calamity> calamities, SplittableRandom chance) {
    int draw = chance.nextInt(calamities.stream().mapToInt(Calamity::weight).sum());
    int index = 0;
    while (draw >= calamities.get(index).weight) {
      draw -= calamities.get(index++).weight;
    }
    return calamities.get(index);
  }

  /// How it is done.
  public interface Deed {
    void strike() throws IOException, InterruptedException;
  }
}
