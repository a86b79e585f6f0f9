package barnabas.fuzz;

import java.io.IOException;
import java.util.List;

/// A fuzz target: a parser, and the properties that it must keep for any input.
public interface Target {
  /// Valid inputs, from which the fuzzer starts.
  List<byte[]> seeds() throws IOException;

  /// Throws if a property is violated. The same input always has the same result.
  ///
  /// @return whether the input was accepted, as each seed must be
  boolean run(byte[] input) throws IOException;
}
