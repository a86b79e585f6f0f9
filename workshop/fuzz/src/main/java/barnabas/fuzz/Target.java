package barnabas.fuzz;

import java.io.IOException;
import java.util.List;

/// A parser with the promises that it keeps for any bytes.
public interface Target {
  /// Valid inputs, from which the fuzzer starts.
  List<byte[]> seeds() throws IOException;

  /// Throws if a promise is broken. The same input always has the same result.
  ///
  /// @return whether the input was understood, as each seed must be
  boolean run(byte[] input) throws IOException;
}
