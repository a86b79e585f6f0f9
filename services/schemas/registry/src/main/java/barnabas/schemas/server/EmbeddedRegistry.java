package barnabas.schemas.server;

import barnabas.broker.HttpAccess;
import barnabas.broker.SchemaLog;
import barnabas.host.node.ConsoleSettings;
import barnabas.host.node.RegistryService;
import barnabas.host.os.HostMeter;
import barnabas.replica.model.SchemaValidator;
import barnabas.schemas.registry.ParsedSchemas;
import barnabas.schemas.rest.Authenticator;
import barnabas.schemas.rest.RestHandler;
import barnabas.schemas.rest.Routes;
import barnabas.schemas.store.SchemaStore;
import barnabas.http.HttpRules;
import barnabas.security.tls.TlsContext;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Meter;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import org.jspecify.annotations.Nullable;

/// The schema registry of one broker. The broker creates it at the first connection to its port, or
/// for the first batch to validate, and guards [#serve] and [#close] with one lock.
public final class EmbeddedRegistry implements RegistryService {

  private final Meter meter;
  private final SchemaStore store;
  private final ParsedSchemas schemas;
  private final BatchValidation validation;
  private @Nullable RestServer server;

  private EmbeddedRegistry(SchemaLog log, HeapBudget heap, HostMeter meter) {
    this.meter = meter;
    this.store = new SchemaStore(log, heap.account(Share.SCHEMAS));
    this.schemas = new ParsedSchemas(heap.account(Share.PARSED_SCHEMAS));
    this.validation = new BatchValidation(store, schemas, heap, meter);
    meter.gauge("schema_registry_versions", () -> store.cached().versions().count());
  }

  @Override
  public void serve(
      ServerSocketChannel socket,
      HttpRules rules,
      @Nullable TlsContext tls,
      @Nullable HttpAccess access,
      @Nullable ConsoleSettings console)
      throws IOException {
    Authenticator authenticator = access == null ? null : new Authenticator(access);
    var rest = new RestHandler(new Routes(store, schemas), rules, authenticator, meter);
    server =
        RestServer.start(
            socket,
            tls,
            rest,
            console == null
                ? null
                : new LazyConsole(
                    new ConsoleProvider.Context(console, rules, authenticator, tls, rest)));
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
    if (server != null) {
      server.close();
    }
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
