package barnabas.broker;

import barnabas.broker.session.Interception;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.AclFilter;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.command.DeleteAcls;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A broker that enforces ACLs, with a client that has all permissions until the test grants it
/// specific ones.
final class GuardedNode {
  static final String NAME = "flights";
  static final Map<String, String> SETTINGS =
      Map.of(
          AccessPolicy.AUTHORIZER_KEY,
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1");

  final OneNode node = new OneNode(new SimWorld(1), Interception.NONE, SETTINGS);
  final Caller caller = node.caller();

  GuardedNode() {
    grant("ALL CLUSTER", "ALL TOPIC", "ALL GROUP", "ALL TRANSACTIONAL_ID");
  }

  /// The ACL for a right such as `READ TOPIC` or `READ TOPIC orders`.
  static Acl acl(String right) {
    String[] words = right.split(" ", -1);
    ResourceType type = ResourceType.valueOf(words[1]);
    String all = type == ResourceType.CLUSTER ? Resource.CLUSTER.name() : "*";
    return new Acl(
        ResourcePattern.literal(type, words.length > 2 ? words[2] : all),
        "User:ANONYMOUS",
        "*",
        Operation.valueOf(words[0]),
        Permission.ALLOW);
  }

  static List<ErrorCode> errors(ResponseMessage answer) {
    List<ErrorCode> errors = new ArrayList<>();
    answer.errors(code -> errors.add(ErrorCode.of(code)));
    return errors;
  }

  /// Replaces all ACLs.
  void grant(String... rights) {
    node.submit(new DeleteAcls(List.of(AclFilter.ALL)));
    node.submit(new CreateAcls(Stream.of(rights).map(GuardedNode::acl).toList()));
  }

  ResponseMessage call(RequestMessage request) {
    return caller.call(request, ResponseMessage.class);
  }

  ResponseMessage call(RequestMessage request, int version) {
    return caller.call(request, version, ResponseMessage.class);
  }

  /// How many refusals of an API the audit log has been told.
  long refusals(ApiKey key) {
    return node.machine.meter().value("authorization_refusals", "api", key.protocolName());
  }
}
