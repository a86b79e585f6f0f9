package barnabas.fuzz;

import java.nio.file.Path;
import java.util.Locale;

/// The list of fuzz targets.
enum Targets {
  MESSAGES(MessageTarget.class, "wire"),
  FRAMES(FrameTarget.class, "auth broker.session"),
  REQUESTS(RequestTarget.class, "metadata replica coordinator broker"),
  BATCHES(BatchTarget.class, "record"),
  JOURNAL(JournalTarget.class, "record log"),
  CHAIN(JournalFileTarget.class, "record log"),
  EXTENTS(ExtentTarget.class, "record log"),
  SEGMENTS(SegmentTarget.class, "record log"),
  SNAPSHOTS(SnapshotTarget.class, "auth quorum metadata"),
  CONFIGURATION(ConfigurationTarget.class, "auth metadata security host"),
  LOGINS(LoginTarget.class, "auth security"),
  LINKS(LinkTarget.class, "wire auth link"),
  TIERS(TierTarget.class, "record replica log.producer"),
  EVENTS(EventTarget.class, "metadata.image"),
  TEXTS(TextTarget.class, "auth client metadata.config objects http console tables"),
  VALUES(ValueTarget.class, "console.records schemas objects tables sql"),
  STANDBY(StandbyTarget.class, "wire metadata"),
  ROWS(RowTarget.class, "tables schemas sql.format");

  private static final ClassLoader LOADER = new ChecksumlessLoader();

  private final String className;
  private final String packages;

  /// @param packages whose coverage guides the fuzzer
  Targets(Class<? extends Target> type, String packages) {
    this.packages = packages;
    className = type.getName();
  }

  Target load() throws ReflectiveOperationException {
    var constructor = LOADER.loadClass(className).asSubclass(Target.class).getDeclaredConstructor();
    constructor.setAccessible(true);
    return constructor.newInstance();
  }

  /// Its packages as Jazzer takes them.
  String instrumented() {
    return "barnabas." + packages.replace(" ", ".**:barnabas.") + ".**";
  }

  /// The folder of the inputs that once broke a promise. There may be none.
  Path found() {
    return Path.of("found", toString());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
