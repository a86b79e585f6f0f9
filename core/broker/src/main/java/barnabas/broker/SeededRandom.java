package barnabas.broker;

import barnabas.world.Randomness;

/// A seeded random number generator (SplitMix64), so that components on different loops need not
/// share one. Owned by the component that it was created for. Not for secrets.
final class SeededRandom implements Randomness {
  private long state;

  SeededRandom(long seed) {
    this.state = seed;
  }

  @Override
  public long nextLong() {
    state += 0x9E3779B97F4A7C15L;
    long mixed = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
