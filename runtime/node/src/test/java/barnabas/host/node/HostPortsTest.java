package barnabas.host.node;

import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/// Runs the ports' contract tests against the real implementations.
class HostPortsTest {

  @TempDir Path folder;

  @Nested
  class Loops extends LoopContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"));
    }
  }

  @Nested
  class Disks extends DiskContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"));
    }
  }

  @Nested
  class DisksOfOneLoop extends DiskContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"), false);
    }
  }

  @Nested
  class Networks extends NetworkContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"));
    }
  }

  @Nested
  class Folders extends FolderContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"));
    }
  }

  @Nested
  class Streams extends StreamContract {
    @Override
    Rig rig() {
      return new HostRig(folder.resolve("data"));
    }
  }
}
