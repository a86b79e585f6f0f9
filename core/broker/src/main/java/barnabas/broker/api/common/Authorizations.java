package barnabas.broker.api.common;

import static barnabas.metadata.acl.Operation.CLUSTER_ACTION;
import static barnabas.metadata.acl.Operation.CREATE;
import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.ConfigResource;
import barnabas.wire.ErrorCode;
import barnabas.wire.RebalanceTag;
import barnabas.wire.UnknownTag;
import java.util.List;

/// The authorization checks that several handlers share, and the bit fields of authorized
/// operations (KIP-430).
public final class Authorizations {
  /// The client did not ask.
  public static final int NOT_ASKED = Integer.MIN_VALUE;

  private Authorizations() {}

  public static int onTopic(Permissions client, String name) {
    return bits(client, Resource.topic(name));
  }

  public static int onGroup(RequestContext context, String id) {
    return bits(context, Resource.group(id));
  }

  /// None for a client that may not describe the cluster.
  public static int onCluster(RequestContext context) {
    return context.may(DESCRIBE, Resource.CLUSTER) ? bits(context, Resource.CLUSTER) : 0;
  }

  /// Whether the client may see a topic. Leaving out one that it has not named is no refusal.
  public static boolean mayDescribe(RequestContext context, String topic, boolean named) {
    return named
        ? context.allows(DESCRIBE, Resource.topic(topic))
        : context.may(DESCRIBE, Resource.topic(topic));
  }

  /// Whether the client may create all topics, or this one (KIP-277).
  public static boolean mayCreate(Permissions client, String topic) {
    return client.may(CREATE, Resource.CLUSTER) || client.allows(CREATE, Resource.topic(topic));
  }

  /// Whether a group's last rebalances are requested and authorized. They may name any topic, and
  /// the permission to describe the cluster reveals all topics anyway.
  public static boolean tellsRebalances(RequestContext context, List<UnknownTag> tags) {
    return RebalanceTag.asks(tags) && context.may(DESCRIBE, Resource.CLUSTER);
  }

  /// The resource that is authorized to read or change configs: a topic, a group, or else the
  /// cluster.
  ///
  /// @param type as the APIs for configs number it
  public static Resource configured(byte type, String name) {
    ConfigResource.Kind kind = ConfigResource.Kind.of(type);
    if (kind == ConfigResource.Kind.TOPIC) {
      return Resource.topic(name);
    }
    return kind == ConfigResource.Kind.GROUP ? Resource.group(name) : Resource.CLUSTER;
  }

  private static int bits(Permissions client, Resource resource) {
    int bits = 0;
    for (Operation operation : resource.type().operations()) {
      bits |= client.may(operation, resource) ? operation.bit() : 0;
    }
    return bits;
  }

  /// Refuses a request that only a broker may make, unless it can be a broker's.
  ///
  /// @return whether it is refused, and thereby answered
  public static boolean refusedUnlessBroker(RequestContext context, Shard shard) {
    String forBrokers = shard.interBrokerListener();
    if (forBrokers != null && !forBrokers.equals(context.session().listener())) {
      String reason = "only brokers may send this request, on listener " + forBrokers;
      context.noteRefusal(reason);
      context.auditRefusal(CLUSTER_ACTION, Resource.CLUSTER, reason);
    } else if (context.authorizer().allowsAsBroker(context)) {
      return context.refusedWithout(CLUSTER_ACTION, Resource.CLUSTER);
    } else {
      context.auditRefusal(
          CLUSTER_ACTION,
          Resource.CLUSTER,
          "the principal is not in super.users, and no ACL allows it");
    }
    context.fail(Resource.CLUSTER.denied(), Resource.DENIED);
    return true;
  }

  /// Refuses a request about ACLs unless the client has that right to the cluster and the node
  /// enforces ACLs.
  ///
  /// @return whether it is refused, and thereby answered
  public static boolean refusedAcls(RequestContext context, Operation needed) {
    if (context.refusedWithout(needed, Resource.CLUSTER)) {
      return true;
    }
    boolean disabled = !context.authorizer().enforcesAcls();
    if (disabled) {
      context.fail(ErrorCode.SECURITY_DISABLED, "No Authorizer is configured on the broker");
    }
    return disabled;
  }
}
