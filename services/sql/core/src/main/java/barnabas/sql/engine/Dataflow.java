package barnabas.sql.engine;

import java.util.List;

/// A planned query: an intake, and then stages in a row. An engine plans one for each thread, with
/// `barnabas.sql.plan.Jobs.plan`.
public interface Dataflow extends AutoCloseable {

  /// How many stages there are, from none up.
  int stageCount();

  Stage stage(int index);

  /// Reads the partitions whose number leaves `reader` when it is divided by `readers`.
  ///
  /// @param positions of [Intake#positions], of any readers. Other partitions are read from their
  ///   start
  Intake intake(int reader, int readers, List<String> positions);

  /// Lets go of table views.
  @Override
  void close();
}
