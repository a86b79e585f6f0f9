package barnabas.tools.schemas;

import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.Topology;
import barnabas.tools.connection.ConnectionOptions;

/// Checks the topic that a subject is named after.
final class SubjectTopic {
  private SubjectTopic() {}

  /// @throws ToolFailure if the topic has records, which may need the subject's schemas
  static void requireEmpty(ConnectionOptions connecting, String subject) {
    // Without a context, and without the suffix of TopicNameStrategy or TopicRecordNameStrategy.
    String name = subject.replaceFirst("^:[^:]*:", "").replaceFirst("-[^-]+$", "");
    if (!name.matches("[\\w.-]{1,249}")) {
      return;
    }
    try (var admin = connecting.admin()) {
      Topology.Topic found = Lookups.topic(admin, name);
      if (found == null) {
        return;
      }
      Topology.Topic topic = Lookups.described(found);
      if (!Lookups.offsets(admin, topic, Admin.EARLIEST)
          .equals(Lookups.offsets(admin, topic, Admin.LATEST))) {
        throw new ToolFailure(
            "the topic %s has records, which may need the schemas of %s to be decoded; --force deletes the schemas anyway"
                .formatted(name, subject));
      }
    }
  }
}
