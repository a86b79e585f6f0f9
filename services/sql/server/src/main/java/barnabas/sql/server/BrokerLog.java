package barnabas.sql.server;

import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// SLF4J's backend in this process, which writes into the broker's log. Used once, by SLF4J.
public final class BrokerLog implements SLF4JServiceProvider {
  private static volatile Pipe broker = (_, _) -> {};

  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter contexts = new NOPMDCAdapter();

  /// Must come before the first logger is made.
  static void begin(Pipe pipe) {
    broker = pipe;
    System.setProperty("slf4j.internal.verbosity", "WARN");
    System.setProperty("slf4j.provider", BrokerLog.class.getName());
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> new PipeLogger(name, broker);
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return contexts;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0.99";
  }

  @Override
  public void initialize() {}
}
