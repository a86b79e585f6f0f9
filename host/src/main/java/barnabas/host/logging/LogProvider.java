package barnabas.host.logging;

import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/// Registers [Loggers] as the SLF4J backend. The base class supplies markers and a no-op MDC.
public final class LogProvider extends NOP_FallbackServiceProvider {
  @Override
  public ILoggerFactory getLoggerFactory() {
    return Loggers.OF_PROCESS;
  }
}
