package barnabas.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TierStoreTest {
  @TempDir Path folder;

  @Test
  void anUnmountedFolderIsNotAnEmptyStore() throws IOException {
    Path root = folder.resolve("store");
    var running = new TierStore(new StoreUrl.InFolder(root), (_, _) -> null);
    var restarted =
        new TierStore(
            new StoreUrl.InFolder(root), (id, _) -> id.isEmpty() ? "it has records" : null);
    assertThat(list(running)).containsOnlyKeys(TierStore.ID);

    Files.move(root, folder.resolve("unmounted"));
    Files.createDirectory(root);

    for (TierStore store : List.of(running, restarted)) {
      assertThatThrownBy(() -> list(store)).hasMessageContaining("mount it");
      assertThatThrownBy(() -> store.read(objects -> objects.get("a")))
          .hasMessageContaining("mount it");
    }
    Files.delete(root);
    Files.move(folder.resolve("unmounted"), root);
    assertThat(list(restarted)).isEqualTo(list(running));
  }

  @Test
  void anotherStoreAtTheSamePathIsRefused() throws IOException {
    var store = new TierStore(new StoreUrl.InFolder(folder), (_, _) -> null);
    list(store);

    Files.writeString(folder.resolve(TierStore.ID), "another");

    assertThatThrownBy(() -> list(store)).hasMessageContaining("has another store.id");
  }

  @Test
  void listingAFolderWithAnIllegalNameReturnsNothing() throws IOException {
    assertThat(new FolderStore(folder).list("da\0ta/")).isEmpty();
  }

  @Test
  void noNameLeadsOutOfAFolder() throws IOException {
    Path outside = Files.writeString(folder.resolve("outside"), "kept");
    var store = new FolderStore(Files.createDirectory(folder.resolve("inner")));

    for (String name : List.of("../outside", outside.toString(), "out\0side")) {
      assertThatIOException().isThrownBy(() -> store.get(name));
      assertThatIOException().isThrownBy(() -> store.get(name, 0, 1));
      assertThatIOException().isThrownBy(() -> store.put(name, ByteBuffer.allocate(1)));
      assertThatIOException().isThrownBy(() -> store.delete(name));
      assertThatIOException().isThrownBy(() -> store.delete(List.of(name)));
    }

    assertThat(store.list("../")).isEmpty();
    assertThat(outside).hasContent("kept");
  }

  private static Map<String, Long> list(TierStore store) throws IOException {
    return store.run(objects -> objects.list(""));
  }
}
