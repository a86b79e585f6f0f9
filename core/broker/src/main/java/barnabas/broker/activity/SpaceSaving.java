package barnabas.broker.activity;

import java.util.ArrayList;
import java.util.List;

/// Finds the heaviest items of a weighted stream with a fixed number of counters: the Space-Saving
/// algorithm of Metwally, Agrawal and El Abbadi. Owned by its [ProduceSampler].
///
/// An item with more than `1 / capacity` of the weight always has a counter.
final class SpaceSaving<T> {
  private final int capacity;
  private final List<Counter<T>> counters = new ArrayList<>();
  private double total;

  SpaceSaving(int capacity) {
    this.capacity = capacity;
  }

  void add(T item, double weight) {
    total += weight;
    int hash = item.hashCode();
    int lightest = 0;
    for (int i = 0; i < counters.size(); i++) {
      Counter<T> counter = counters.get(i);
      if (counter.hash == hash && counter.item.equals(item)) {
        counter.weight += weight;
        return;
      }
      if (counter.weight < counters.get(lightest).weight) {
        lightest = i;
      }
    }
    if (counters.size() < capacity) {
      counters.add(new Counter<>(item, hash, weight, 0));
    } else {
      double inherited = counters.get(lightest).weight;
      counters.set(lightest, new Counter<>(item, hash, inherited + weight, inherited));
    }
  }

  /// Multiplies all weights, so that the past counts less.
  void scale(double factor) {
    total *= factor;
    for (Counter<T> counter : counters) {
      counter.weight *= factor;
      counter.error *= factor;
    }
  }

  double total() {
    return total;
  }

  Reading<T> read() {
    List<Weighted<T>> items = new ArrayList<>(counters.size());
    for (Counter<T> counter : counters) {
      items.add(new Weighted<>(counter.item, counter.weight - counter.error));
    }
    return new Reading<>(items, total);
  }

  /// A snapshot of the counters.
  ///
  /// @param items each with a lower bound of its weight
  /// @param total the weight of the whole stream
  record Reading<T>(List<Weighted<T>> items, double total) {}

  record Weighted<T>(T item, double weight) {}

  private static final class Counter<T> {
    private final T item;
    private final int hash;
    private double weight;

    /// The part of the weight that may belong to other items.
    private double error;

    Counter(T item, int hash, double weight, double error) {
      this.item = item;
      this.hash = hash;
      this.weight = weight;
      this.error = error;
    }
  }
}
