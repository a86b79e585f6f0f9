package barnabas.console.user;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.connection.RecordSender;
import barnabas.admin.connection.TransactionSender;
import barnabas.admin.facts.Activity;
import barnabas.client.ProducerRecord;
import barnabas.client.Topology;
import barnabas.host.http.HttpUser;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import java.util.List;
import java.util.stream.Stream;

/// The authenticated sender of one request. Brokers check the permissions of what it asks through
/// [#admin]. What it reads from the [#image] must be filtered by [#may].
///
/// @param image this node's metadata when the request began
public record User(Logins.Identity identity, Clients clients, ClusterImage image) {
  public User(Logins.Identity identity, Clients clients) {
    this(identity, clients, clients.image());
  }

  public HttpUser caller() {
    return identity.caller();
  }

  public BlockingAdmin admin() {
    return clients.admin(caller(), activeBrokers());
  }

  public List<RecordSender.Sent> send(List<ProducerRecord> records) {
    return clients.send(caller(), records);
  }

  public TransactionSender sender(String transactionalId) {
    return clients.sender(caller(), transactionalId);
  }

  public Activity activity() {
    return new Activity(admin(), activeBrokers());
  }

  /// Asks without an audit event.
  public boolean may(Operation operation, Resource resource) {
    return caller().permissions().allow(operation, resource);
  }

  /// Audits a refusal.
  public void require(Operation operation, Resource resource) {
    if (!caller().allows("Console", operation, resource)) {
      throw ApiError.forbidden(
          "%s needs the permission %s on %s.".formatted(caller().principal(), operation, resource));
    }
  }

  /// Takes the suggestion for a mistyped name from the image.
  public Topology.Topic topic(String name) {
    if (Lookups.topic(admin(), name) instanceof Topology.Topic topic) {
      return Lookups.described(topic);
    }
    throw MissingTopics.missing(topics().map(Topic::name).toList(), name);
  }

  /// The topics that it may describe.
  public Stream<Topic> topics() {
    return image.topics().values().stream()
        .filter(topic -> may(Operation.DESCRIBE, Resource.topic(topic.name())));
  }

  private List<Integer> activeBrokers() {
    return image.brokers().keySet().stream().filter(image::isActive).toList();
  }
}
