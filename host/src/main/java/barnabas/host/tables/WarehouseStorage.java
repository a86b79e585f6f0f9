package barnabas.host.tables;

import barnabas.tables.catalog.Warehouse;
import barnabas.world.Loop;
import barnabas.world.ObjectStore;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the renewals of the warehouse's ownership, one at a time. The warehouse is opened by the
/// first one, so a broker without tables loads none of its code. Callable on any loop.
public final class WarehouseStorage implements RemoteStorage {
  private final Supplier<@Nullable TableSettings> settings;
  private volatile String problem = "";
  private @Nullable Warehouse warehouse;

  /// @param settings gives null until the broker serves
  public WarehouseStorage(Supplier<@Nullable TableSettings> settings) {
    this.settings = settings;
  }

  /// Why the last task has failed; empty if it has not.
  public String problem() {
    return problem;
  }

  @Override
  public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
    Thread.ofPlatform()
        .daemon()
        .name("warehouse-owner")
        .start(
            () -> {
              try {
                T value = task.run(open());
                problem = "";
                owner.post(() -> outcome.done(value));
              } catch (IOException | RuntimeException e) {
                problem =
                    e instanceof AccessDeniedException denied
                        ? denied.getFile() + ": permission denied"
                        : String.valueOf(e.getMessage());
                owner.post(() -> outcome.failed(new IOException(problem, e)));
              }
            });
  }

  private synchronized ObjectStore open() throws IOException {
    if (warehouse == null) {
      if (!(settings.get() instanceof TableSettings known)) {
        throw new IOException("the broker is starting");
      }
      warehouse = Warehouse.open(known.warehouse());
    }
    warehouse.createFolder();
    return warehouse.store();
  }
}
