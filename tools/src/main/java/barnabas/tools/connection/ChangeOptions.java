package barnabas.tools.connection;

import barnabas.admin.connection.BlockingAdmin;
import picocli.CommandLine.Option;

/// Connection options of a command that changes something at once, unless `--dry-run` is given.
public final class ChangeOptions extends ConnectionOptions {
  public static final String DRY_RUN = "--dry-run";
  public static final String DRY_RUN_HELP = "Check and show the change, but do not make it.";

  @MarksOutput
  @Option(names = DRY_RUN, description = DRY_RUN_HELP)
  public boolean dryRun;

  @Override
  public BlockingAdmin admin() {
    BlockingAdmin admin = super.admin();
    if (dryRun) {
      admin.beginDryRun();
    }
    return admin;
  }
}
