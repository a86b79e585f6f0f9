package barnabas.schemas.server;

import barnabas.broker.SchemaLog;
import barnabas.host.http.HttpUser;
import barnabas.host.node.RegistryService;
import barnabas.host.os.HostMeter;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.jetty.JettyExchange;
import barnabas.replica.model.SchemaValidator;
import barnabas.schemas.registry.ParsedSchemas;
import barnabas.schemas.rest.RestHandler;
import barnabas.schemas.rest.Routes;
import barnabas.schemas.store.SchemaStore;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Meter;

/// The schema registry of one broker. The broker creates it at the first connection to its port, or
/// for the first batch to validate.
public final class EmbeddedRegistry implements RegistryService {

  private final Meter meter;
  private final SchemaStore store;
  private final ParsedSchemas schemas;
  private final BatchValidation validation;

  private EmbeddedRegistry(SchemaLog log, HeapBudget heap, HostMeter meter) {
    this.meter = meter;
    this.store = new SchemaStore(log, heap.account(Share.SCHEMAS));
    this.schemas = new ParsedSchemas(heap.account(Share.PARSED_SCHEMAS));
    this.validation = new BatchValidation(store, schemas, heap, meter);
    meter.gauge("schema_registry_versions", () -> store.cached().versions().count());
  }

  @Override
  public Endpoint<JettyExchange> restApi(Admission<HttpUser> admission) {
    return new RestHandler(new Routes(store, schemas), admission, meter);
  }

  @Override
  public SchemaValidator validator() {
    return validation;
  }

  @Override
  public void catchUp() {
    store.latest();
  }

  @Override
  public void close() {
    validation.close();
    store.close();
  }

  /// The entry in `META-INF/services`.
  public static final class Factory implements Provider {
    @Override
    public RegistryService create(SchemaLog log, HeapBudget heap, HostMeter meter) {
      return new EmbeddedRegistry(log, heap, meter);
    }
  }
}
