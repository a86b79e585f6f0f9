package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.connect.SecretAccess;
import barnabas.process.Parent;
import barnabas.process.text.SecretKeys;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;

/// Barnabas's extension of Connect's REST API (KIP-285). Connect creates the instance, so its
/// dependencies are static.
public final class Extension implements ConnectRestExtension {
  private static final CompletableFuture<String> TOKEN = new CompletableFuture<>();
  private static final CompletableFuture<BarnabasResource> RESOURCE = new CompletableFuture<>();

  static void guardBy(String token) {
    TOKEN.complete(token);
  }

  static void serve(BarnabasResource resource) {
    RESOURCE.complete(resource);
  }

  @Override
  public void register(ConnectRestExtensionContext context) {
    context.configurable().register(new Guard());
    context.configurable().register(new ConnectorFilter(context.clusterState()));
    context.configurable().register(new Redaction());
    context.configurable().register(Own.class);
  }

  @Override
  public String version() {
    return "1";
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}

  /// The root of the additional REST paths.
  @Path("/barnabas")
  public static final class Own {
    @Path("/")
    public BarnabasResource resource() {
      return RESOURCE.join();
    }
  }

  /// Rejects requests that did not come through the broker.
  @PreMatching
  static final class Guard implements ContainerRequestFilter {
    @Override
    public void filter(ContainerRequestContext request) {
      String given = Objects.requireNonNullElse(request.getHeaderString(Parent.TOKEN), "");
      if (!MessageDigest.isEqual(given.getBytes(UTF_8), TOKEN.join().getBytes(UTF_8))) {
        request.abortWith(Response.status(Response.Status.FORBIDDEN).build());
      }
    }
  }

  /// Redacts [Secrets] from errors, stack traces and validation results. Stored settings are left
  /// unchanged for a user who may change them, because tools send them back.
  static final class Redaction implements ContainerResponseFilter {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> FIELDS = Set.of("message", "trace", "errors", "value");

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
      Object entity = response.getEntity();
      boolean showsSecrets = Boolean.parseBoolean(request.getHeaderString(SecretAccess.HEADER));
      if ((Secrets.areKnown() || !showsSecrets) && entity != null && !(entity instanceof String)) {
        JsonNode tree = hidden(entity);
        if (!showsSecrets) {
          hideByKeys(tree);
        }
        response.setEntity(tree, response.getEntityAnnotations(), MediaType.APPLICATION_JSON_TYPE);
      }
    }

    private static void hideByKeys(JsonNode node) {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        if (field.getValue() instanceof TextNode text) {
          field.setValue(TextNode.valueOf(SecretKeys.shown(field.getKey(), text.textValue())));
        }
      }
      node.forEach(Redaction::hideByKeys);
    }

    /// The keys of a map are the user's names of connectors or settings, and no fields.
    static JsonNode hidden(Object entity) {
      JsonNode tree = JSON.valueToTree(entity);
      if (entity instanceof Map<?, ?>) {
        tree.properties().forEach(named -> named.setValue(hidden(named.getValue(), false)));
        return tree;
      }
      return hidden(tree, false);
    }

    private static JsonNode hidden(JsonNode node, boolean telling) {
      if (node instanceof ObjectNode object) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
          if (!Set.of("config", "offsets").contains(field.getKey())) {
            field.setValue(hidden(field.getValue(), FIELDS.contains(field.getKey())));
          }
        }
      } else if (node instanceof ArrayNode array) {
        for (int i = 0; i < array.size(); i++) {
          array.set(i, hidden(array.get(i), telling));
        }
      } else if (telling && node.isTextual()) {
        return TextNode.valueOf(Secrets.hide(node.textValue()));
      }
      return node;
    }
  }
}
