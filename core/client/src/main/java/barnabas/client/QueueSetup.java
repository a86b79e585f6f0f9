package barnabas.client;

import barnabas.record.DeadLetterHeaders;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives a new queue the configs with which it loses no record: it begins at the earliest record,
/// delivers only committed ones, and has dead letters. A config that is set stays. Owned by the
/// admin's loop.
public record QueueSetup(Admin admin) {

  public static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";
  public static final String ISOLATION = "share.isolation.level";
  public static final String ENABLE = "errors.deadletterqueue.group.enable";
  public static final String COPIES = "errors.deadletterqueue.copy.record.enable";

  /// The level of `barnabas.version` from which all brokers accept
  /// [DeadLetterHeaders#TOPIC_SUFFIX].
  private static final short SUFFIX_LEVEL = 8;

  private static final byte SET_FOR_GROUP = 8;

  /// Leaves room for the suffixes of the dead-letter topic and of its notes.
  private static final int NAME_LENGTH_MAX = 230;

  /// Sets the [#defaults], and creates the dead-letter topic.
  ///
  /// @param outcome fails if the queue is new, and the user may not read or set its configs
  public void prepare(String group, Reply<Boolean> outcome) {
    Reply<Boolean> explained =
        Reply.of(
            outcome::answered,
            (code, message) ->
                outcome.failed(
                    code,
                    "the new queue %s can't be set up: %s; run 'barnabas queues set %1$s' first, with --dead-letter-topic '' for no dead letters"
                        .formatted(group, message)));
    defaults(
        group,
        Reply.of(
            configs -> apply(group, configs, explained),
            (code, message) -> {
              if (code == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
                outcome.failed(
                    code,
                    "the first worker of the queue %s needs READ and DESCRIBE_CONFIGS on that group, which 'barnabas acls add --role consumer' grants, to check that the queue loses no record; or create the queue with 'barnabas queues reset %1$s --topic TOPIC --to-earliest --execute'"
                        .formatted(group));
              } else {
                outcome.failed(code, message);
              }
            }));
  }

  /// Fails if the queue would begin to read a compacted topic, which loses waiting records. A topic
  /// whose configs the user may not read passes.
  ///
  /// @param option how the user allows that
  public void requireUncompacted(
      String group, List<String> topics, String option, Reply<Boolean> outcome) {
    if (topics.isEmpty()) {
      outcome.answered(true);
      return;
    }
    String topic = topics.getFirst();
    Runnable next =
        () -> requireUncompacted(group, topics.subList(1, topics.size()), option, outcome);
    Runnable refuse =
        () ->
            outcome.failed(
                ErrorCode.INVALID_CONFIG,
                "%s is compacted, so the queue %s would lose each waiting record that a later one of its key replaces; %s accepts that"
                    .formatted(topic, group, option));
    Reply<SortedMap<TopicPartition, Long>> begun =
        Reply.of(
            offsets ->
                (offsets.keySet().stream().anyMatch(each -> each.topic().equals(topic))
                        ? next
                        : refuse)
                    .run(),
            unless(ErrorCode.GROUP_ID_NOT_FOUND, refuse, outcome));
    admin
        .configs()
        .ofTopics(
            List.of(topic),
            "cleanup.policy",
            Reply.of(
                policies -> {
                  if (policies.getOrDefault(topic, "").contains("compact")) {
                    new ShareAdmin(admin).offsets(group, begun);
                  } else {
                    next.run();
                  }
                },
                unless(ErrorCode.TOPIC_AUTHORIZATION_FAILED, next, outcome)));
  }

  /// The configs that a queue lacks; none if a worker has joined it before, or may have.
  public void defaults(String group, Reply<SortedMap<String, String>> outcome) {
    new ShareAdmin(admin)
        .describe(
            group,
            Reply.of(
                _ -> outcome.answered(new TreeMap<>()),
                (code, message) -> {
                  if (code == ErrorCode.GROUP_ID_NOT_FOUND) {
                    unset(group, outcome);
                  } else if (code == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                      || code == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
                    // A member reads a hidden topic, or the user may only change the configs.
                    outcome.answered(new TreeMap<>());
                  } else {
                    outcome.failed(code, message);
                  }
                }));
  }

  /// The default name of a queue's dead-letter topic. It begins with the queue's name, so that the
  /// ACLs of a prefix cover it. Apache Kafka and earlier releases need the prefix `dlq.` instead.
  /// The admin must have had a response, which tells the cluster's level.
  public String deadLetterTopic(String group) {
    String name = ("%." + NAME_LENGTH_MAX + "s").formatted(group.replaceAll("[^\\w.-]", "_"));
    return admin.cluster().finalizedLevel("barnabas.version") >= SUFFIX_LEVEL
        ? name + DeadLetterHeaders.TOPIC_SUFFIX
        : "dlq." + name;
  }

  /// Creates a topic that accepts dead letters, or lets an existing one accept them.
  ///
  /// @param outcome whether the topic was created
  public void prepareTopic(String topic, Reply<Boolean> outcome) {
    Reply<Boolean> named =
        Reply.of(
            outcome::answered,
            (code, message) ->
                outcome.failed(code, "the dead-letter topic %s: %s".formatted(topic, message)));
    admin.describe(
        List.of(topic),
        named.after(
            topology -> {
              if (topology.topic(topic) instanceof Topology.Topic found
                  && found.error() == ErrorCode.NONE) {
                enable(topic, named);
              } else {
                new DeadLetterTopics(admin)
                    .create(topic, (short) -1, Map.of(ENABLE, "true"), named);
              }
            }));
  }

  private void enable(String topic, Reply<Boolean> outcome) {
    admin
        .configs()
        .alter(
            ConfigAdmin.Resource.topic(topic),
            new TreeMap<String, @Nullable String>(Map.of(ENABLE, "true")),
            outcome.after(_ -> outcome.answered(false)));
  }

  /// Only the keys that the brokers know.
  private void unset(String group, Reply<SortedMap<String, String>> outcome) {
    admin
        .configs()
        .describe(
            ConfigAdmin.Resource.group(group),
            outcome.after(
                described -> {
                  var configs = new TreeMap<String, String>();
                  configs.put("share.auto.offset.reset", "earliest");
                  configs.put(ISOLATION, "read_committed");
                  configs.put(DEAD_LETTERS, deadLetterTopic(group));
                  configs.put(COPIES, "true");
                  configs
                      .keySet()
                      .retainAll(
                          described.configs().stream()
                              .filter(each -> each.configSource() != SET_FOR_GROUP)
                              .map(each -> each.name())
                              .toList());
                  if (!configs.containsKey(DEAD_LETTERS)) {
                    // Whoever chose the topic has also decided who may see the records.
                    configs.remove(COPIES);
                  }
                  outcome.answered(configs);
                }));
  }

  private void apply(String group, SortedMap<String, String> configs, Reply<Boolean> outcome) {
    if (configs.isEmpty()) {
      outcome.answered(true);
      return;
    }
    var resource = ConfigAdmin.Resource.group(group);
    var changes = new TreeMap<String, @Nullable String>(configs);
    Consumer<Object> alter =
        _ -> admin.configs().alter(resource, changes, outcome.after(_ -> outcome.answered(true)));
    if (configs.get(DEAD_LETTERS) instanceof String topic) {
      // Configs that are refused must leave no topic behind.
      admin
          .validating()
          .configs()
          .alter(resource, changes, outcome.after(_ -> prepareTopic(topic, outcome.after(alter))));
    } else {
      alter.accept(configs);
    }
  }

  /// Fails the outcome, except for one code.
  private static BiConsumer<ErrorCode, String> unless(
      ErrorCode expected, Runnable instead, Reply<Boolean> outcome) {
    return (code, message) -> {
      if (code == expected) {
        instead.run();
      } else {
        outcome.failed(code, message);
      }
    };
  }
}
