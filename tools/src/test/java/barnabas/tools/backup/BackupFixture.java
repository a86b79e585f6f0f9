package barnabas.tools.backup;

import barnabas.tools.CommandResult;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A source and a target of one node each, and a place for backups.
abstract class BackupFixture {
  @TempDir Path folder;
  @AutoClose TestCluster source;
  @AutoClose TestCluster target;

  @BeforeEach
  void start() throws Exception {
    Map<String, String> settings = settings();
    source = new TestCluster(folder.resolve("source"), 1, settings);
    target = new TestCluster(folder.resolve("target"), 1, settings);
  }

  Map<String, String> settings() {
    return Map.of();
  }

  Path place() {
    return folder.resolve("backups");
  }

  CommandResult backup(String options) {
    return source.run("backup " + place() + options);
  }

  CommandResult restore(String options) {
    return target.run("restore " + place() + options);
  }

  CommandResult importOnce(String options) {
    return target.run("import --once --from " + source.address + options);
  }

  void importAndFinish(String options) {
    importOnce(options).done();
    target.run("import finish --quiet-time 1ms --from " + source.address + options).done();
  }
}
