package barnabas.connect.worker;

import barnabas.connect.AuditSubject;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.PathSegment;
import jakarta.ws.rs.core.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.health.ConnectClusterState;

/// Applies the limits and defaults of [ConnectorRequest] and the [SourceCheck] before Connect
/// stores anything, and adds the [AuditSubject] to the response.
final class ConnectorFilter implements ContainerRequestFilter, ContainerResponseFilter {
  private static final Set<String> CHANGING = Set.of("POST", "PUT", "PATCH", "DELETE");
  private static final String VALIDATED = "barnabas.validated";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ConnectClusterState cluster;

  ConnectorFilter(ConnectClusterState cluster) {
    this.cluster = cluster;
  }

  @Override
  public void filter(ContainerRequestContext request) throws IOException {
    if (!CHANGING.contains(request.getMethod())) {
      return;
    }
    // The broker has bounded it.
    byte[] body = request.getEntityStream().readAllBytes();
    request.setEntityStream(new ByteArrayInputStream(body));
    List<String> path =
        request.getUriInfo().getPathSegments().stream()
            .map(PathSegment::getPath)
            .filter(segment -> !segment.isEmpty())
            .toList();
    ConnectorRequest change = ConnectorRequest.of(request.getMethod(), path, body, this::stored);
    if (change == null) {
      return;
    }
    if (ConnectorRequest.validates(path)) {
      request.setProperty(VALIDATED, change);
      return;
    }
    Map<String, String> patched =
        request.getMethod().equals("PATCH") ? stored(change.name()) : Map.of();
    request.setEntityStream(
        new ByteArrayInputStream(change.withDefaults(body, path.size() == 1, patched)));
    String className = change.settings().getOrDefault("connector.class", "");
    request.setProperty(AuditSubject.HEADER, AuditSubject.encode(change.name(), className));
    ConnectorRequest.Refusal refusal = change.refusal();
    List<String> found = refusal == null ? findings(change) : List.of();
    if (!found.isEmpty()) {
      refusal = new ConnectorRequest.Refusal(400, String.join("\n", found));
    }
    if (refusal != null) {
      request.abortWith(
          Response.status(refusal.status())
              .type(MediaType.APPLICATION_JSON_TYPE)
              .entity(Map.of("error_code", refusal.status(), "message", refusal.message()))
              .build());
    }
  }

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    Object subject = request.getProperty(AuditSubject.HEADER);
    if (subject != null) {
      response.getHeaders().putSingle(AuditSubject.HEADER, subject);
    }
    if (request.getProperty(VALIDATED) instanceof ConnectorRequest asked
        && response.getStatus() == 200
        && JSON.valueToTree(response.getEntity()) instanceof ObjectNode result
        && result.path("error_count").asInt() == 0) {
      List<String> found = findings(asked);
      for (JsonNode config : result.path("configs")) {
        if (!found.isEmpty() && config.at("/value/name").asText().equals("table.include.list")) {
          found.forEach(config.withArray(JsonPointer.compile("/value/errors"))::add);
          response.setEntity(result.put("error_count", found.size()));
        }
      }
    }
  }

  private static List<String> findings(ConnectorRequest request) {
    return new SourceCheck(SinkSettings.herder()).findings(request.name(), request.settings());
  }

  private Map<String, String> stored(String connector) {
    try {
      return cluster.connectorConfig(connector);
    } catch (ConnectException _) {
      // There is no such connector, or a rebalance, which Connect reports to the caller itself.
      return Map.of();
    }
  }
}
