package barnabas.host.node;

import barnabas.broker.HttpAccess;
import barnabas.broker.SchemaLog;
import barnabas.host.os.HostMeter;
import barnabas.replica.model.SchemaValidator;
import barnabas.http.HttpRules;
import barnabas.security.tls.TlsContext;
import barnabas.world.HeapBudget;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import org.jspecify.annotations.Nullable;

/// The schema registry, as its node uses it. The testkit may run without the registry's module.
public interface RegistryService {
  /// Serves the REST API.
  ///
  /// @param access null without authentication
  /// @param console null if it is off
  void serve(
      ServerSocketChannel socket,
      HttpRules rules,
      @Nullable TlsContext tls,
      @Nullable HttpAccess access,
      @Nullable ConsoleSettings console)
      throws IOException;

  SchemaValidator validator();

  /// Waits until this node has read all committed changes.
  void catchUp();

  void close();

  /// Found by [java.util.ServiceLoader].
  interface Provider {
    RegistryService create(SchemaLog log, HeapBudget heap, HostMeter meter);
  }
}
