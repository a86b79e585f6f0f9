import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;

/// Serves Iceberg's own REST catalog on the given port, with the tables' metadata in memory.
public final class Server {
  public static void main(String[] arguments) throws Exception {
    var catalog = new InMemoryCatalog();
    catalog.initialize("other", Map.of());
    var context = new ServletContextHandler();
    context.addServlet(new RESTCatalogServlet(new RESTCatalogAdapter(catalog)), "/*");
    var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0]));
    var server = new org.eclipse.jetty.server.Server(address);
    server.setHandler(context);
    server.start();
  }
}
