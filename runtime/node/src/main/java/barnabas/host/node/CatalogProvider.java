package barnabas.host.node;

import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.jetty.JettyExchange;

/// Supplies the catalog of Iceberg tables, which shares the registry's port.
public interface CatalogProvider {
  /// The catalog answers the paths below this one.
  String PATH = "/iceberg";

  /// Always returns the same endpoint, which the provider closes.
  Endpoint<JettyExchange> catalog(Admission<HttpUser> admission);
}
