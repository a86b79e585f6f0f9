package barnabas.host.tables;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.tables.catalog.Warehouse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WarehouseStorageTest {
  @Test
  void aBrokerClaimsOnlyAFolderThatTheWritersShare(@TempDir Path folder) throws IOException {
    try (var warehouse = Warehouse.open(folder.toString())) {
      assertThatThrownBy(() -> WarehouseStorage.requireShared(warehouse, 0))
          .hasMessageContaining("the same iceberg.warehouse")
          .hasMessageContaining("if the marker was deleted");

      Files.createFile(folder.resolve("marker-1"));

      WarehouseStorage.requireShared(warehouse, 0);
    }
  }
}
