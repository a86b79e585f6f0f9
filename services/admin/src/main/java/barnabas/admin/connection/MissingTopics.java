package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.metadata.config.NameSuggestion;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.List;

/// Messages about a topic that does not exist, with the name that the user may have meant.
public final class MissingTopics {

  /// Any short name is a few letters away from any other.
  private static final int LETTERS_MIN = 4;

  private static final long CANDIDATES_TIMEOUT_MS = 1_000;

  private MissingTopics() {}

  /// Whether the broker has answered that there is no such topic.
  public static boolean isAbsent(Topology answer, String name) {
    Topology.Topic topic = answer.topic(name);
    return topic == null || topic.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /// Such as `; did you mean flights?`. Empty if no topic that this user may see is near.
  public static String suggestion(Collection<String> topics, String name) {
    List<String> others = topics.stream().filter(topic -> !topic.equals(name)).toList();
    List<String> inOtherCase = others.stream().filter(name::equalsIgnoreCase).toList();
    if (!inOtherCase.isEmpty()) {
      return NameSuggestion.question(inOtherCase, name);
    }
    return name.length() < LETTERS_MIN ? "" : NameSuggestion.question(others, name);
  }

  /// The topics to suggest from; none if the broker refuses or is slow.
  ///
  /// @param admin runs on `loop`
  static List<String> candidates(ToolLoop loop, Admin admin) {
    return loop.<List<String>>await(
        promise -> {
          loop.loop().after(CANDIDATES_TIMEOUT_MS, () -> promise.complete(List.of()));
          admin.describe(
              null,
              Reply.of(all -> promise.complete(names(all)), (_, _) -> promise.complete(List.of())));
        });
  }

  /// The same with a client of its own.
  public static List<String> candidates(ToolLoop loop, ClientSettings settings) {
    Admin admin =
        loop.await(promise -> promise.complete(new Admin(loop.loop(), loop.connector(), settings)));
    List<String> names = candidates(loop, admin);
    loop.loop().post(admin::close);
    return names;
  }

  private static List<String> names(Topology topology) {
    return topology.topics().values().stream()
        .filter(topic -> topic.error() == ErrorCode.NONE)
        .map(Topology.Topic::name)
        .toList();
  }

  public static ToolFailure missing(Collection<String> topics, String name) {
    return new ToolFailure(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, absent(name, suggestion(topics, name)));
  }

  public static String absent(String name, String suggestion) {
    return "there is no topic "
        + name
        + (suggestion.isEmpty() ? "; './barnabas topics list' shows them" : suggestion);
  }
}
