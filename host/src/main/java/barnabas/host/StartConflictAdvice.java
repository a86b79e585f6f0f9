package barnabas.host;

import barnabas.host.config.CommandLine;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.offline.FolderCheck;
import barnabas.metadata.config.ConfigCatalogue;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Adds advice to a startup error when another process holds the port or a data directory.
final class StartConflictAdvice {
  private StartConflictAdvice() {}

  /// The same refusal, with advice if there is any.
  static StartRefused explained(
      StartRefused refusal, GivenSettings given, ConfigCatalogue catalogue) throws StartRefused {
    if (refusal.exitCode() != StartRefused.UNAVAILABLE_EXIT_CODE) {
      return refusal;
    }
    ServerSettings settings = ServerSettings.checked(given, catalogue);
    boolean portTaken =
        refusal.isBindFailure()
            && settings.listeners().stream()
                .map(ListenerSetting::bind)
                .anyMatch(StartCheck::isListenedAt);
    String holder = holder(settings);
    String key = CommandLine.listenersKey(given);
    String port = key == null ? "--port PORT" : "--override " + key + "=NAME://HOST:PORT";
    String advice;
    if (holder != null) {
      advice =
          "a broker is running already (%s); use it, stop it, or start a second one with %s"
                  .formatted(holder, port)
              + " --override log.dirs=FOLDER";
    } else if (portTaken) {
      advice = "another broker or program has that port; stop it, or choose another with " + port;
    } else {
      return refusal;
    }
    return new StartRefused(refusal.getMessage() + "; " + advice, refusal.exitCode());
  }

  /// The other process that has locked a data folder; null if none is known.
  private static @Nullable String holder(ServerSettings settings) {
    for (Path directory : settings.directories()) {
      try {
        String holder = FolderCheck.holder(directory);
        if (holder != null && !holder.equals("process " + ProcessHandle.current().pid())) {
          return holder;
        }
      } catch (IOException _) {
        // The refusal is reported without this detail.
      }
    }
    return null;
  }
}
