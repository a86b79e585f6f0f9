package barnabas.host.node;

import barnabas.broker.SchemaLog;
import barnabas.host.http.HttpUser;
import barnabas.host.os.HostMeter;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.jetty.JettyExchange;
import barnabas.replica.model.SchemaValidator;
import barnabas.world.HeapBudget;

/// The schema registry, as its node uses it. The testkit may run without the registry's module.
public interface RegistryService {
  Endpoint<JettyExchange> restApi(Admission<HttpUser> admission);

  SchemaValidator validator();

  /// Waits until this node has read all committed changes.
  void catchUp();

  void close();

  /// Found by [java.util.ServiceLoader].
  interface Provider {
    RegistryService create(SchemaLog log, HeapBudget heap, HostMeter meter);
  }
}
