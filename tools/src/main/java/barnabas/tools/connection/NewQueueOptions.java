package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.QueueSetup;
import java.util.List;
import picocli.CommandLine.Option;

/// The option of a command with which a queue may begin to read a topic.
public final class NewQueueOptions {

  private static final String NAME = "--allow-compacted";

  @Option(
      names = NAME,
      description = "Let a queue begin a compacted topic, which loses waiting records.")
  boolean allowsCompacted;

  /// Refuses a compacted topic that the queue has not read yet.
  public void check(BlockingAdmin admin, String queue, List<String> topics) {
    if (!allowsCompacted) {
      admin.<Boolean>ask(
          (one, reply) -> new QueueSetup(one).requireUncompacted(queue, topics, NAME, reply));
    }
  }
}
