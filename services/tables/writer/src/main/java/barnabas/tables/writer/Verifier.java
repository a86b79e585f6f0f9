package barnabas.tables.writer;

import barnabas.admin.text.ToolFailure;
import barnabas.process.Causes;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.files.PinnedTable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the [Comparison] that `tables verify` has asked for, between a table's rounds. Owned by the
/// table's writer.
final class Verifier implements AutoCloseable {
  private final WriterContext context;
  private TableStatus.@Nullable Verification result;
  private @Nullable Comparison running;
  private String token = "";

  /// @param result the last one of any writer
  Verifier(WriterContext context, TableStatus.@Nullable Verification result) {
    this.context = context;
    this.result = result;
  }

  TableStatus.@Nullable Verification result() {
    return result;
  }

  boolean isRunning() {
    return running != null;
  }

  /// Whether the table's snapshots must be kept.
  boolean readsFiles() {
    return running != null && running.readsFiles();
  }

  /// Begins, continues or cancels a comparison, as the configs say.
  void advance(TableConfig config, BooleanSupplier hasTime) {
    if (!token.equals(config.verifyToken())) {
      close();
      token = config.verifyToken();
    }
    if (token.isEmpty() || (result != null && result.token().equals(token))) {
      return;
    }
    try {
      running = running == null ? begin(config) : running;
      if (running.advance(token, hasTime) instanceof TableStatus.Verification done) {
        result = done;
        close();
      }
    } catch (RuntimeException e) {
      // The user gets the failure, and the table is written on.
      result = TableStatus.Verification.failed(token, reason(e));
      close();
    }
  }

  @Override
  public void close() {
    if (running != null) {
      running.close();
      running = null;
    }
  }

  private static String reason(RuntimeException failure) {
    if (MissingFiles.named(failure) instanceof String missing) {
      return missing + "; put it back, or write the table again from the topic";
    }
    return failure instanceof ToolFailure
        ? String.valueOf(failure.getMessage())
        : Causes.of(failure);
  }

  private Comparison begin(TableConfig config) {
    String topic = config.topic();
    try (var errors = new ErrorTable(context.catalog(), context.names().errors(topic), config);
        PinnedTable table = context.catalog().load(context.names().rows(topic), topic)) {
      if (table == null) {
        throw new ToolFailure("the table does not exist yet");
      }
      return new Comparison(
          context, config, table, errors.table(), Position.parse(table.position()), "verify");
    }
  }
}
