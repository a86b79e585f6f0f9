package barnabas.broker.api;

import static barnabas.metadata.acl.Operation.ALTER;
import static barnabas.metadata.acl.Operation.ALTER_CONFIGS;
import static barnabas.metadata.acl.Operation.CLUSTER_ACTION;
import static barnabas.metadata.acl.Operation.CREATE;
import static barnabas.metadata.acl.Operation.DELETE;
import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;
import static barnabas.metadata.acl.Operation.IDEMPOTENT_WRITE;
import static barnabas.metadata.acl.Operation.READ;
import static barnabas.metadata.acl.Operation.WRITE;

import barnabas.broker.Shard;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.ConfigResource;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import java.util.List;

/// What a client may do: the questions that several handlers ask, and the bits of the fields of
/// authorized operations (KIP-430).
final class Operations {
  /// The client did not ask.
  static final int NOT_ASKED = Integer.MIN_VALUE;

  private static final List<Operation> ON_TOPIC =
      List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<Operation> ON_GROUP =
      List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<Operation> ON_CLUSTER =
      List.of(
          CREATE,
          ALTER,
          DESCRIBE,
          CLUSTER_ACTION,
          DESCRIBE_CONFIGS,
          ALTER_CONFIGS,
          IDEMPOTENT_WRITE);

  private Operations() {}

  static int onTopic(RequestContext context, String name) {
    return bits(context, ON_TOPIC, Resource.topic(name));
  }

  static int onGroup(RequestContext context, String id) {
    return bits(context, ON_GROUP, Resource.group(id));
  }

  /// None for a client that may not describe the cluster.
  static int onCluster(RequestContext context) {
    return context.allows(DESCRIBE, Resource.CLUSTER)
        ? bits(context, ON_CLUSTER, Resource.CLUSTER)
        : 0;
  }

  /// Whether the client may create all topics, or this one (KIP-277).
  static boolean mayCreate(RequestContext context, String topic) {
    return context.allows(CREATE, Resource.CLUSTER)
        || context.allows(CREATE, Resource.topic(topic));
  }

  /// What a right is needed for to see or change configs: a topic, a group, or else the cluster.
  ///
  /// @param type as the APIs for configs number it
  static Resource configured(byte type, String name) {
    ConfigResource.Kind kind = ConfigResource.Kind.of(type);
    if (kind == ConfigResource.Kind.TOPIC) {
      return Resource.topic(name);
    }
    return kind == ConfigResource.Kind.GROUP ? Resource.group(name) : Resource.CLUSTER;
  }

  private static int bits(RequestContext context, List<Operation> operations, Resource resource) {
    int bits = 0;
    for (Operation operation : operations) {
      bits |= context.allows(operation, resource) ? operation.bit() : 0;
    }
    return bits;
  }

  /// Refuses a request that only a broker may make, unless it can be a broker's.
  ///
  /// @return whether it is refused, and thereby answered
  static boolean refusedUnlessBroker(RequestContext context, Shard shard) {
    String forBrokers = shard.interBrokerListener();
    if (forBrokers == null || forBrokers.equals(context.session().listener())) {
      return context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER);
    }
    context.noteRefusal("only brokers may ask this, on listener " + forBrokers);
    context.deny(Resource.CLUSTER);
    return true;
  }
}
