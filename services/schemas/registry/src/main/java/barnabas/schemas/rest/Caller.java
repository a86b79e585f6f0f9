package barnabas.schemas.rest;

import barnabas.host.http.HttpUser;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.schemas.format.SubjectNames;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaVersion;
import barnabas.schemas.store.Subject;
import barnabas.schemas.store.VersionKey;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sender of a request, and its permissions. Kafka has no ACLs for subjects, so those of topics
/// apply ([SubjectNames#aclTopic]).
record Caller(HttpUser user) {
  private static final Logger LOG = LoggerFactory.getLogger(Caller.class);
  private static final String API = "SchemaRegistry";

  boolean mayDescribe(Subject subject) {
    return user.permissions().allow(Operation.DESCRIBE, resourceOf(subject));
  }

  /// The permission to read a schema includes the schemas that it refers to.
  boolean mayRead(VersionKey key, RegistryState state) {
    Set<VersionKey> seen = new HashSet<>();
    var waiting = new ArrayDeque<>(List.of(key));
    while (!waiting.isEmpty()) {
      VersionKey next = waiting.remove();
      if (mayDescribe(next.subject())) {
        return true;
      }
      state
          .versions()
          .referringTo(next)
          .map(SchemaVersion::key)
          .filter(seen::add)
          .forEach(waiting::add);
    }
    return false;
  }

  void requireRead(VersionKey key, RegistryState state) {
    if (!mayRead(key, state)) {
      require(Operation.DESCRIBE, key.subject());
    }
  }

  /// A context as a whole needs the permission on the cluster.
  void require(Operation operation, Subject subject) {
    Resource resource = resourceOf(subject);
    if (!user.permissions().allow(operation, resource)) {
      throw refuse(operation, subject, operation + " on " + resource);
    }
  }

  /// The refusal does not name the subject, which the caller may not know.
  void requireAll(Operation operation, List<Subject> subjects) {
    for (Subject subject : subjects) {
      if (!user.permissions().allow(operation, resourceOf(subject))) {
        throw refuse(operation, subject, operation + " on the topics of all affected subjects");
      }
    }
  }

  /// Audits a denial.
  ///
  /// @param needed what the response says is missing
  RegistryRefusal refuse(Operation operation, Subject subject, String needed) {
    user.refused(API, operation, resourceOf(subject));
    return RegistryError.FORBIDDEN.refusal("%s needs the permission %s.", user.principal(), needed);
  }

  /// Logs a change, in the audit log if there is authentication.
  void changed(String change) {
    if (user.access() == null) {
      LOG.info("schema registry: {}, requested by {}", change, user.from());
    } else {
      user.changed(API, change);
    }
  }

  private static Resource resourceOf(Subject subject) {
    return subject.isContext()
        ? Resource.CLUSTER
        : Resource.topic(SubjectNames.aclTopic(subject.name()));
  }
}
