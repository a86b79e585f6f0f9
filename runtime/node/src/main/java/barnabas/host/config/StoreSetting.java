package barnabas.host.config;

import barnabas.metadata.image.TierConfigs;
import barnabas.objects.ObjectStores;
import barnabas.objects.StoreUrl;
import java.net.MalformedURLException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates `remote.log.storage.url`, without a request to the store.
final class StoreSetting {
  static final String SYSTEM_ENABLE = "remote.log.storage.system.enable";

  private StoreSetting() {}

  /// Returns null without a store. With one, `fixed` gets the key by which Kafka's tools recognize
  /// it.
  static @Nullable StoreUrl read(
      Map<String, String> fixed, List<Path> directories, List<String> warnings)
      throws StartRefused {
    String text = fixed.getOrDefault(TierConfigs.URL, "").strip();
    if (text.isEmpty()) {
      if (Boolean.parseBoolean(fixed.get(SYSTEM_ENABLE))) {
        warnings.add(
            "%s has no effect without %s, which replaces Kafka's plug-ins"
                .formatted(SYSTEM_ENABLE, TierConfigs.URL));
      }
      return null;
    }
    if (!Boolean.parseBoolean(fixed.computeIfAbsent(SYSTEM_ENABLE, _ -> "true").strip())) {
      throw refused("it contradicts " + SYSTEM_ENABLE + "=false; remove one of them");
    }
    try {
      StoreUrl url = StoreUrl.parse(text);
      ObjectStores.requireInstalled(url);
      if (url instanceof StoreUrl.InFolder(Path root) && !isExplicit(root)) {
        throw refused(
            "give s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX, or a folder that begins with / or ./; ~ and variables are not expanded");
      }
      for (Path directory : directories) {
        if (url instanceof StoreUrl.InFolder(Path root)
            && root.toAbsolutePath()
                .normalize()
                .startsWith(directory.toAbsolutePath().normalize())) {
          throw refused("the folder must be outside of the log directory " + directory);
        }
      }
      return url;
    } catch (MalformedURLException | UnsupportedOperationException e) {
      throw refused(e.getMessage());
    }
  }

  /// Any mistyped URL is a relative path, which would receive the only copy of old records.
  private static boolean isExplicit(Path folder) {
    return (folder.isAbsolute() || folder.startsWith(".") || folder.startsWith(".."))
        && !folder.toString().matches(".*\\$[{(].*");
  }

  private static StartRefused refused(@Nullable String reason) {
    return StartRefused.of(TierConfigs.URL, TierConfigs.URL + ": " + reason);
  }
}
