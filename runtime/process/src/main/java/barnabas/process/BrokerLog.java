package barnabas.process;

import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/// Registers [PipeLogger] as the SLF4J backend. The base class supplies markers and a no-op MDC.
public final class BrokerLog extends NOP_FallbackServiceProvider {
  private static volatile Pipe broker = (_, _) -> {};

  /// Call before the first logger is created.
  public static void begin(Pipe pipe) {
    broker = pipe;
    System.setProperty("slf4j.internal.verbosity", "WARN");
    System.setProperty("slf4j.provider", BrokerLog.class.getName());
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> new PipeLogger(name, broker);
  }
}
