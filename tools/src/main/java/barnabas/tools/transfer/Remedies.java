package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;

/// The advice for each [Cause], in terms of commands and options.
public final class Remedies {
  private Remedies() {}

  /// A failure's message, with the advice for its cause if it has one.
  public static String explain(ToolFailure failure) {
    String fact = String.valueOf(failure.getMessage());
    return failure instanceof CopyFailure typed ? explain(typed.kind(), fact) : fact;
  }

  static String explain(Cause cause, String fact) {
    return fact + "; " + of(cause);
  }

  private static String of(Cause cause) {
    return switch (cause) {
      case INTERRUPTED ->
          "unfinished topics refuse producers. To go on, run the same command again";
      case COPY_STOPPED -> "to go on, run the same command again";
      case COPY_BEYOND_END -> "a number is an offset; write a time as 2001-01-10T18:20:00Z";
      case COPY_OPEN_TRANSACTION ->
          "'./barnabas transactions list' shows it, and --stop-at-open-transactions copies the records before it";
      case COPY_CHANGED -> "copy into a new topic";
      case COPY_GAP -> "copy into a new topic, or go on without them with --allow-gaps";
      case COPY_OTHER_TARGET ->
          "name another target, leave out the option, or change the topic with './barnabas topics alter'";
      case COPY_OTHER_RECORDS -> "name another target, or add the records to those with --append";
      case COPY_APPEND_TIME ->
          "give it message.timestamp.type=CreateTime until the last run, with --config or './barnabas topics alter'";
      case COPY_EXPIRED -> "--keep-expired lifts the limit, and --allow-expired accepts the loss";
      case COPY_PARTITIONER -> "choose with --partitioner murmur2, crc32 or source";
      case COPY_REFUSED ->
          "if a config or a missing schema of the target is the cause, change that, and run the same command again";
      case COPY_GROUPS ->
          "stop their consumers and run the same command again, or give --without-groups";
    };
  }
}
