package barnabas.broker.api.config;

import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListConfigResourcesRequest;
import barnabas.wire.ListConfigResourcesResponse;
import barnabas.wire.ListConfigResourcesResponse.ConfigResource;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// ListConfigResources, key 74, versions 0 to 1: lists resources with configurations.
///
/// - 0 lists only client metrics subscriptions (KIP-1000).
/// - 1 lists resources of any type (KIP-1142).
///
/// An empty list of types means all types.
record ListConfigResourcesHandler(AdminContext parts) implements Handler {
  private static final byte TOPIC = 2;
  private static final byte BROKER = 4;
  private static final byte LOGGERS = 8;
  private static final byte CLIENT_METRICS = 16;
  private static final byte GROUP = 32;
  private static final List<Byte> TYPES = List.of(TOPIC, BROKER, LOGGERS, CLIENT_METRICS, GROUP);
  private static final short TYPES_SINCE = 1;

  @Override
  public void handle(RequestContext context) {
    ListConfigResourcesRequest request =
        ListConfigResourcesRequest.read(context.body(), context.version());
    if (context.refusedWithout(DESCRIBE_CONFIGS, Resource.CLUSTER)) {
      return;
    }
    Set<Byte> wanted = new TreeSet<>(request.resourceTypes());
    if (context.version() < TYPES_SINCE) {
      wanted.add(CLIENT_METRICS);
    } else if (wanted.isEmpty()) {
      wanted.addAll(TYPES);
    }
    if (!TYPES.containsAll(wanted)) {
      context.fail(ErrorCode.UNSUPPORTED_VERSION, "There is no such type of resource.");
      return;
    }
    parts.search(
        context,
        image -> resources(image, wanted),
        resources -> {
          if (!parts.refusedAsTooLong(context, resources.size())) {
            context.answer(ListConfigResourcesResponse.DEFAULT.withConfigResources(resources));
          }
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ListConfigResourcesResponse.DEFAULT.withErrorCode(error.code());
  }

  private static List<ConfigResource> resources(ClusterImage image, Set<Byte> wanted) {
    List<ConfigResource> resources = new ArrayList<>();
    if (wanted.contains(TOPIC)) {
      image.topics().keySet().forEach(name -> resources.add(resource(name, TOPIC)));
    }
    for (byte type : List.of(BROKER, LOGGERS)) {
      if (wanted.contains(type)) {
        image.brokers().keySet().forEach(id -> resources.add(resource(Integer.toString(id), type)));
      }
    }
    if (wanted.contains(CLIENT_METRICS)) {
      image
          .metricsSubscriptions()
          .keySet()
          .forEach(each -> resources.add(resource(each.name(), CLIENT_METRICS)));
    }
    if (wanted.contains(GROUP)) {
      for (var resource : image.configs().keySet()) {
        if (resource.kind() == barnabas.metadata.config.ConfigResource.Kind.GROUP) {
          resources.add(resource(resource.name(), GROUP));
        }
      }
    }
    return resources;
  }

  private static ConfigResource resource(String name, byte type) {
    return new ConfigResource(name, type);
  }
}
