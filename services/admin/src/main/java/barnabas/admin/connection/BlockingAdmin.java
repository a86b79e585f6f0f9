package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.Scram;
import barnabas.auth.ScramClient;
import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.Connector;
import barnabas.client.GroupAdmin;
import barnabas.client.NodeAdmin;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.DeleteTopicsResponse.DeletableTopicResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.ListGroupsResponse.ListedGroup;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Blocking wrapper around the admin client. Its methods may be called by several threads.
public final class BlockingAdmin implements AutoCloseable {

  private static final long POLL_MS = 100;
  private static final long UNREACHABLE_NANOS = 1_000_000_000L;

  private final ToolLoop loop;
  private final ClientSettings settings;
  private final Admin admin;
  private final boolean patient;
  private volatile boolean dryRun;

  /// Fails quickly while a broker is unreachable.
  public BlockingAdmin(ToolLoop loop, ClientSettings settings) {
    this(loop, settings, false);
  }

  /// @param patient whether it keeps retrying when nodes fail
  public BlockingAdmin(ToolLoop loop, ClientSettings settings, boolean patient) {
    this.patient = patient;
    this.loop = loop;
    this.settings = settings;
    this.admin =
        loop.await(promise -> promise.complete(new Admin(loop.loop(), loop.connector(), settings)));
  }

  /// From now on, [#apply] sends nothing, [#changeOrValidate] validates, and [#change] is a bug.
  public void beginDryRun() {
    dryRun = true;
  }

  public boolean isDryRun() {
    return dryRun;
  }

  /// The loop of its client, whose clocks any thread may read.
  public Loop loop() {
    return loop.loop();
  }

  /// A transactional producer on the same loop, whose settings are made from this client's.
  public TransactionSender sender(Function<ClientSettings, ProducerSettings> ofProducer) {
    return new TransactionSender(loop, ofProducer.apply(settings), _ -> {});
  }

  public boolean isPatient() {
    return patient;
  }

  /// Whether the client authenticates with this user's password.
  public boolean authenticatesAs(String user) {
    PlainClient own = passwordLogin(mechanism());
    return own != null && own.user().equals(user);
  }

  /// Null without SASL.
  public @Nullable ClientMechanism mechanism() {
    Connector.Credentials own = loop.connector().credentials();
    return own == null ? null : own.mechanism();
  }

  /// The client's user name and password; null if it authenticates by other means or not at all.
  public static @Nullable PlainClient passwordLogin(@Nullable ClientMechanism mechanism) {
    if (mechanism instanceof ScramClient scram) {
      return scram.asPlain();
    }
    return mechanism instanceof PlainClient plain ? plain : null;
  }

  /// The client's SASL mechanism, if that is SCRAM.
  public @Nullable Scram scram() {
    Connector.Credentials own = loop.connector().credentials();
    return own == null ? null : Scram.named(own.mechanism().name());
  }

  /// Sends a request and waits for the response.
  ///
  /// @throws ToolFailure with the broker's error, or quickly if the broker is unreachable
  public <R> R ask(BiConsumer<Admin, Reply<R>> question) {
    return await(question, "");
  }

  /// Sends a request that changes something, and waits for the response.
  ///
  /// @throws ToolFailure as [#ask]; the message says so if the change may have been applied anyway
  public <R> R change(BiConsumer<Admin, Reply<R>> request) {
    if (dryRun) {
      throw new IllegalStateException("a dry run must not change anything");
    }
    return await(request, "; the change may have been applied anyway: check before retrying");
  }

  /// As [#change], but a dry run skips the request.
  public <R> void apply(BiConsumer<Admin, Reply<R>> request) {
    if (!dryRun) {
      change(request);
    }
  }

  /// As [#change], but a dry run only validates the request.
  public <R> R changeOrValidate(BiConsumer<Admin, Reply<R>> request) {
    return dryRun ? validate(request) : change(request);
  }

  /// Has the broker check a request of [Admin#validating].
  public <R> R validate(BiConsumer<Admin, Reply<R>> request) {
    return ask((one, reply) -> request.accept(one.validating(), reply));
  }

  /// Queries brokers that may be unreachable. Only the request's own timeout applies.
  public <R> R probe(BiConsumer<Admin, Reply<R>> question) {
    return loop.await(promise -> question.accept(admin, completing(promise, "")));
  }

  /// The same with a warning. The result waits for the response.
  ///
  /// @param slow called after `slowMs` without a response, with the connection's error if any
  public <R> Supplier<R> begin(
      BiConsumer<Admin, Reply<R>> question, long slowMs, Consumer<@Nullable String> slow) {
    return loop.begin(
        promise -> {
          var timer = loop.loop().after(slowMs, () -> slow.accept(admin.cluster().trouble()));
          var _ = promise.whenComplete((_, _) -> timer.cancel());
          question.accept(admin, completing(promise, ""));
        });
  }

  /// The same for one node. The failure says whether it [ToolFailure#isConnectionRefused].
  public <R> R probe(int id, Network.Address address, BiConsumer<NodeAdmin, Reply<R>> question) {
    var node = new NodeAdmin(admin, id, address);
    try {
      return probe((_, reply) -> question.accept(node, reply));
    } catch (ToolFailure e) {
      throw node.lastFailure() == Disconnect.Kind.REFUSED
          ? ToolFailure.connectionRefused(String.valueOf(e.getMessage()))
          : e;
    }
  }

  /// Wraps a request so that it fails once the metadata shows that its retries are in vain.
  ///
  /// @param topics those whose metadata `isInVain` gets
  public <R> BiConsumer<Admin, Reply<R>> abandonedIf(
      List<String> topics, Predicate<Topology> isInVain, BiConsumer<Admin, Reply<R>> question) {
    return (one, reply) -> {
      var request = new WatchedRequest<>(loop.loop(), one, topics, isInVain, reply);
      request.scheduleCheck();
      question.accept(one, request);
    };
  }

  /// @param doubt appended to the error message if no response arrives
  private <R> R await(BiConsumer<Admin, Reply<R>> question, String doubt) {
    return loop.await(
        promise -> {
          question.accept(admin, completing(promise, doubt));
          if (!patient) {
            watch(promise, loop.loop().nanos(), doubt);
          }
        });
  }

  private static <R> Reply<R> completing(CompletableFuture<R> promise, String doubt) {
    return Reply.of(
        promise::complete,
        (code, words) -> {
          boolean lost = code == ErrorCode.REQUEST_TIMED_OUT || code == ErrorCode.NETWORK_EXCEPTION;
          promise.completeExceptionally(
              new ToolFailure(code, errorMessage(code, words) + (lost ? doubt : "")));
        });
  }

  /// Fails early if the target broker is unreachable, since a user is waiting.
  private void watch(CompletableFuture<?> answer, long wellNanos, String doubt) {
    if (answer.isDone()) {
      return;
    }
    String trouble = admin.cluster().trouble();
    long now = loop.loop().nanos();
    long well = trouble == null ? now : wellNanos;
    if (now - well > UNREACHABLE_NANOS) {
      boolean sent = !admin.cluster().misled();
      answer.completeExceptionally(
          new ToolFailure(ErrorCode.NETWORK_EXCEPTION, trouble + (sent ? doubt : "")));
    } else {
      loop.loop().after(POLL_MS, () -> watch(answer, well, doubt));
    }
  }

  /// As [#ask], but returns `instead` for these error codes.
  public <R> R askUnless(List<ErrorCode> codes, R instead, BiConsumer<Admin, Reply<R>> question) {
    return ask(unless(codes, instead, question));
  }

  /// Wraps a request so that it returns `instead` for these error codes.
  public static <A, R> BiConsumer<A, Reply<R>> unless(
      List<ErrorCode> codes, R instead, BiConsumer<A, Reply<R>> question) {
    return (one, reply) ->
        question.accept(
            one,
            Reply.of(
                reply::answered,
                (code, words) -> {
                  if (codes.contains(code)) {
                    reply.answered(instead);
                  } else {
                    reply.failed(code, words);
                  }
                }));
  }

  /// A resource's configs.
  public List<DescribeConfigsResourceResult> configs(Resource resource) {
    DescribeConfigsResult described = ask((one, reply) -> one.configs().describe(resource, reply));
    return described.configs();
  }

  /// Wraps a request to one broker. The result is empty if that broker is down or stops meanwhile.
  public <R> BiConsumer<Admin, Reply<Optional<R>>> ifRunning(
      int brokerId, BiConsumer<Admin, Reply<R>> request) {
    return unless(
        List.of(ErrorCode.BROKER_NOT_AVAILABLE),
        Optional.empty(),
        abandonedIf(
            List.of(),
            topology -> !topology.brokers().containsKey(brokerId),
            (one, reply) ->
                request.accept(
                    one, Reply.of(result -> reply.answered(Optional.of(result)), reply::failed))));
  }

  public BiConsumer<Admin, Reply<Optional<DescribeConfigsResult>>> configsIfRunning(int brokerId) {
    return ifRunning(
        brokerId, (one, reply) -> one.configs().describe(Resource.broker(brokerId), reply));
  }

  /// @param changes null deletes a value
  public void alterConfigs(Resource resource, SortedMap<String, @Nullable String> changes) {
    this.<AlterConfigsResourceResponse>changeOrValidate(
        (one, reply) -> one.configs().alter(resource, changes, reply));
  }

  public CreatableTopicResult createTopic(
      String name, int partitions, short replicas, Map<String, String> configs) {
    return changeOrValidate(
        (one, reply) -> one.createTopic(name, partitions, replicas, configs, reply));
  }

  public void deleteTopic(String name) {
    this.<DeletableTopicResult>apply((one, reply) -> one.deleteTopic(name, reply));
  }

  /// Returns whether the group existed.
  public boolean deleteGroup(String id) {
    if (!dryRun) {
      String gone =
          change(
              unless(
                  List.of(ErrorCode.GROUP_ID_NOT_FOUND),
                  "",
                  (one, reply) -> one.groups().delete(id, reply)));
      return !gone.isEmpty();
    }
    List<ListedGroup> found = groups().stream().filter(one -> one.groupId().equals(id)).toList();
    if (found.stream().anyMatch(GroupAdmin::hasMembers)) {
      throw new ToolFailure(ErrorCode.NON_EMPTY_GROUP, errorMessage(ErrorCode.NON_EMPTY_GROUP, ""));
    }
    return !found.isEmpty();
  }

  public List<ListedGroup> groups() {
    return ask((one, reply) -> one.groups().list(reply));
  }

  /// The topics to suggest for a mistyped name; none if the broker refuses or is slow.
  public List<String> topicsToSuggest() {
    return MissingTopics.candidates(loop, admin);
  }

  /// Waits, with the connections open.
  public void pause(long ms) {
    loop.<Boolean>await(promise -> loop.loop().after(ms, () -> promise.complete(true)));
  }

  /// The user-facing message for an error, with advice.
  public static String errorMessage(ErrorCode code, String words) {
    String said = words.contains(code.name()) ? words : words + " (" + code + ")";
    return switch (code) {
      case UNKNOWN_TOPIC_OR_PARTITION ->
          "there is no such topic or partition; './barnabas topics list' shows the topics";
      case GROUP_ID_NOT_FOUND ->
          "there is no such group; './barnabas groups list' shows the groups";
      case NON_EMPTY_GROUP, UNKNOWN_MEMBER_ID ->
          "the group has members; stop them first, './barnabas groups describe' shows them";
      case GROUP_SUBSCRIBED_TO_TOPIC ->
          "a member of the group reads that topic; './barnabas groups describe' shows which";
      case POLICY_VIOLATION ->
          // Only the DeleteRecords response has no field for the broker's error message.
          words.contains(code.name())
              ? words
                  + "; a topic with cleanup.policy=compact alone can't be trimmed, nor any on a standby"
              : said;
      case UNSUPPORTED_VERSION -> words + "; './barnabas cluster apis' shows what is served";
      case INCONSISTENT_GROUP_PROTOCOL ->
          said + "; the group is of another kind: 'consume' reads a queue with --queue";
      case BROKER_NOT_AVAILABLE -> words;
      case TOPIC_AUTHORIZATION_FAILED,
          GROUP_AUTHORIZATION_FAILED,
          TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          CLUSTER_AUTHORIZATION_FAILED ->
          said
              + "; this user lacks a permission, which the broker's audit log names; './barnabas acls add' grants it";
      case SECURITY_DISABLED -> said + "; ACLs need authorizer.class.name in the broker's settings";
      case LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS, NOT_CONTROLLER, COORDINATOR_NOT_AVAILABLE ->
          said + "; './barnabas cluster' says what to do";
      case KAFKA_STORAGE_ERROR ->
          said + "; a disk is full or has failed, or remote storage fails, see './barnabas doctor'";
      case REQUEST_TIMED_OUT -> said + "; './barnabas cluster' shows whether there is a quorum";
      default -> said;
    };
  }

  @Override
  public void close() {
    loop.<Boolean>await(
        promise -> {
          admin.close();
          promise.complete(true);
        });
    loop.close();
  }
}
