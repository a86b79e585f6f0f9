package barnabas.client;

import barnabas.wire.AlterClientQuotasRequest;
import barnabas.wire.CreatePartitionsRequest;
import barnabas.wire.CreatePartitionsResponse;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.DescribeProducersResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.UpdateFeaturesRequest;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The admin client: inspects and changes a cluster. Owned by its loop, where every method is
/// called.
///
/// Each operation is retried on retriable errors until `default.api.timeout.ms` expires; a failure
/// carries the broker's error message. If a response is lost, the retry may fail because the
/// operation has already been done, for example with TOPIC_ALREADY_EXISTS.
public final class Admin {

  /// Selects the offset after the last record.
  public static final long LATEST = OffsetLookup.LATEST;

  /// Selects the log start offset.
  public static final long EARLIEST = OffsetLookup.EARLIEST;

  private final Loop loop;
  private final Connector connector;
  private final ClientSettings settings;
  private final Cluster cluster;
  private final boolean validatesOnly;

  /// For plaintext connections without authentication.
  public Admin(Loop loop, Network network, ClientSettings settings) {
    this(loop, Connector.plain(network), settings);
  }

  public Admin(Loop loop, Connector connector, ClientSettings settings) {
    this(loop, connector, settings, new Cluster(loop, connector, settings), false);
  }

  private Admin(
      Loop loop,
      Connector connector,
      ClientSettings settings,
      Cluster cluster,
      boolean validatesOnly) {
    this.loop = loop;
    this.connector = connector;
    this.settings = settings;
    this.cluster = cluster;
    this.validatesOnly = validatesOnly;
  }

  /// A view with the same connections, whose requests have `validateOnly`. Use it only to create
  /// topics and partitions, and to alter configs, quotas and features.
  public Admin validating() {
    return new Admin(loop, connector, settings, cluster, true);
  }

  /// The cluster metadata and broker connections.
  public Cluster cluster() {
    return cluster;
  }

  /// The operations on groups.
  public GroupAdmin groups() {
    return new GroupAdmin(this);
  }

  /// The operations on configurations.
  public ConfigAdmin configs() {
    return new ConfigAdmin(this);
  }

  /// The operations on transactions.
  public TransactionAdmin transactions() {
    return new TransactionAdmin(this);
  }

  /// The operations on quotas.
  public QuotaAdmin quotas() {
    return new QuotaAdmin(this);
  }

  /// The operations on brokers and their log directories.
  public BrokerAdmin brokers() {
    return new BrokerAdmin(this);
  }

  /// Closes the connections.
  public void close() {
    cluster.close();
  }

  /// Fetches the current cluster metadata.
  ///
  /// @param topics their names, or null for all
  public void describe(@Nullable List<String> topics, Reply<Topology> outcome) {
    Call<MetadataResponse> call = cluster.question(topics, false);
    Retrying.<MetadataResponse>until(
        cluster,
        reply -> cluster.sendAny(call, reply),
        outcome.after(response -> outcome.answered(learn(response))));
  }

  /// Creates a topic.
  ///
  /// @param partitions -1 for the cluster's default
  /// @param replicationFactor -1 for the cluster's default
  public void createTopic(
      String name,
      int partitions,
      short replicationFactor,
      Map<String, String> configs,
      Reply<CreateTopicsResponse.CreatableTopicResult> outcome) {
    List<CreateTopicsRequest.CreatableTopicConfig> given = new ArrayList<>();
    configs.forEach(
        (key, value) ->
            given.add(
                CreateTopicsRequest.CreatableTopicConfig.DEFAULT.withName(key).withValue(value)));
    CreateTopicsRequest request =
        CreateTopicsRequest.DEFAULT
            .withTimeoutMs(timeoutMs())
            .withTopics(
                List.of(
                    CreateTopicsRequest.CreatableTopic.DEFAULT
                        .withName(name)
                        .withNumPartitions(partitions)
                        .withReplicationFactor(replicationFactor)
                        .withConfigs(given)));
    anywhere(
        call(request, CreateTopicsResponse.class),
        new Part<>(
            CreateTopicsResponse::topics,
            CreateTopicsResponse.CreatableTopicResult::errorCode,
            CreateTopicsResponse.CreatableTopicResult::errorMessage),
        outcome);
  }

  /// Deletes a topic with all its records.
  public void deleteTopic(String name, Reply<DeleteTopicsResponse.DeletableTopicResult> outcome) {
    DeleteTopicsRequest request =
        DeleteTopicsRequest.DEFAULT
            .withTimeoutMs(timeoutMs())
            .withTopicNames(List.of(name))
            .withTopics(List.of(DeleteTopicsRequest.DeleteTopicState.DEFAULT.withName(name)));
    anywhere(
        call(request, DeleteTopicsResponse.class),
        new Part<>(
            DeleteTopicsResponse::responses,
            DeleteTopicsResponse.DeletableTopicResult::errorCode,
            DeleteTopicsResponse.DeletableTopicResult::errorMessage),
        outcome);
  }

  /// Adds partitions to a topic.
  ///
  /// @param count the new total
  public void createPartitions(
      String name, int count, Reply<CreatePartitionsResponse.CreatePartitionsTopicResult> outcome) {
    CreatePartitionsRequest request =
        CreatePartitionsRequest.DEFAULT
            .withTimeoutMs(timeoutMs())
            .withTopics(
                List.of(
                    CreatePartitionsRequest.CreatePartitionsTopic.DEFAULT
                        .withName(name)
                        .withCount(count)
                        .withAssignments(null)));
    anywhere(
        call(request, CreatePartitionsResponse.class),
        new Part<>(
            CreatePartitionsResponse::results,
            CreatePartitionsResponse.CreatePartitionsTopicResult::errorCode,
            CreatePartitionsResponse.CreatePartitionsTopicResult::errorMessage),
        outcome);
  }

  /// Looks up offsets by timestamp.
  ///
  /// @param times milliseconds since the epoch, or [#LATEST], [#EARLIEST]
  public void listOffsets(
      Map<TopicPartition, Long> times, Reply<SortedMap<TopicPartition, Long>> outcome) {
    new OffsetLookup(cluster, false).offsets(times, outcome);
  }

  /// Looks up offsets as a `read_committed` consumer sees them: a partition ends at its last stable
  /// offset.
  public void listStableOffsets(
      Map<TopicPartition, Long> times, Reply<SortedMap<TopicPartition, Long>> outcome) {
    new OffsetLookup(cluster, true).offsets(times, outcome);
  }

  /// Deletes the oldest records of partitions.
  ///
  /// @param before the first offset to keep of each partition
  /// @param outcome the first offset of each partition afterwards
  public void deleteRecords(
      Map<TopicPartition, Long> before, Reply<SortedMap<TopicPartition, Long>> outcome) {
    new RecordDeletion(cluster).before(before, outcome);
  }

  /// Describes the active producers of partitions.
  public void describeProducers(
      Collection<TopicPartition> partitions,
      Reply<SortedMap<TopicPartition, List<DescribeProducersResponse.ProducerState>>> outcome) {
    new ProducerLookup(cluster).of(partitions, outcome);
  }

  Loop loop() {
    return loop;
  }

  Connector connector() {
    return connector;
  }

  ClientSettings settings() {
    return settings;
  }

  /// Parses a Metadata response, and registers its brokers for later requests.
  Topology learn(MetadataResponse response) {
    Topology topology = Topology.NOTHING.updated(response);
    topology.brokers().forEach((id, one) -> cluster.meet(id, one.address()));
    return topology;
  }

  /// How long a broker may wait for the controller: less than the request timeout, so that its
  /// error still arrives.
  int controllerTimeoutMs() {
    return (int) (settings.requestTimeoutMs() * 3 / 4);
  }

  <R extends ResponseMessage> Call<R> call(RequestMessage request, Class<R> answer) {
    if (!validatesOnly) {
      return cluster.call(request, answer);
    }
    // Version 0 of these two lacks the field.
    boolean needsVersion1 =
        request instanceof CreateTopicsRequest || request instanceof UpdateFeaturesRequest;
    return cluster.call(validation(request), answer).from(needsVersion1 ? 1 : 0);
  }

  private static RequestMessage validation(RequestMessage request) {
    return switch (request) {
      case CreateTopicsRequest one -> one.withValidateOnly(true);
      case CreatePartitionsRequest one -> one.withValidateOnly(true);
      case IncrementalAlterConfigsRequest one -> one.withValidateOnly(true);
      case AlterClientQuotasRequest one -> one.withValidateOnly(true);
      case UpdateFeaturesRequest one -> one.withValidateOnly(true);
      default -> throw new IllegalArgumentException(request.apiKey() + " has no validateOnly");
    };
  }

  /// Sends a request to any broker, which forwards it to the controller if needed.
  <R extends ResponseMessage, P> void anywhere(Call<R> call, Part<R, P> part, Reply<P> outcome) {
    until(cluster.attempts(call), part, outcome);
  }

  /// Sends a request to one broker; fails if there is no such broker.
  <R extends ResponseMessage, P> void at(
      int brokerId, Call<R> call, Part<R, P> part, Reply<P> outcome) {
    describe(
        List.of(),
        outcome.after(
            topology -> {
              if (topology.brokers().containsKey(brokerId)) {
                until(reply -> cluster.send(brokerId, call, reply), part, outcome);
              } else {
                String words =
                    "there is no broker %d; the brokers are %s"
                        .formatted(brokerId, topology.brokers().keySet());
                outcome.failed(ErrorCode.BROKER_NOT_AVAILABLE, words);
              }
            }));
  }

  /// Asks all brokers in turn, and concatenates the lists in their responses.
  <R extends ResponseMessage, E> void everywhere(
      Call<R> call, Function<R, List<E>> list, Reply<List<E>> outcome) {
    everywhere(call, ErrorCode::firstIn, list, outcome);
  }

  /// The same for a response in which not every error counts.
  <R extends ResponseMessage, E> void everywhere(
      Call<R> call,
      Function<R, ErrorCode> error,
      Function<R, List<E>> list,
      Reply<List<E>> outcome) {
    describe(
        List.of(),
        outcome.after(
            all ->
                askNext(all.brokers().keySet().iterator(), call, error, list, List.of(), outcome)));
  }

  private <R extends ResponseMessage, E> void askNext(
      Iterator<Integer> brokers,
      Call<R> call,
      Function<R, ErrorCode> error,
      Function<R, List<E>> list,
      List<E> found,
      Reply<List<E>> outcome) {
    if (!brokers.hasNext()) {
      outcome.answered(found);
      return;
    }
    int id = brokers.next();
    this.<R, R>until(
        reply -> cluster.send(id, call, reply),
        new Part<>(
            List::of,
            response -> error.apply(response).code(),
            response -> error.apply(response) + " from broker " + id),
        outcome.after(
            response -> {
              List<E> more = Stream.concat(found.stream(), list.apply(response).stream()).toList();
              askNext(brokers, call, error, list, more, outcome);
            }));
  }

  /// Sends a request until it succeeds or fails with a non-retriable error.
  private <R, P> void until(Consumer<Reply<R>> question, Part<R, P> part, Reply<P> outcome) {
    Retrying.<P>until(
        cluster,
        reply ->
            question.accept(
                reply.<R>after(response -> part.deliver(response, reply, outcome::failed))),
        outcome);
  }

  int timeoutMs() {
    return (int) settings.requestTimeoutMs();
  }

  /// Extracts the result, error code and error message from a response.
  ///
  /// @param all the results in the response; if there are several, the first with an error counts
  record Part<R, P>(
      Function<R, List<P>> all, ToIntFunction<P> code, Function<P, @Nullable String> words) {

    /// The response as a whole, which fails with its first error code.
    static <R extends ResponseMessage> Part<R, R> whole() {
      return whole(_ -> null);
    }

    /// The same for a response with an error message.
    static <R extends ResponseMessage> Part<R, R> whole(Function<R, @Nullable String> words) {
      return new Part<>(List::of, response -> ErrorCode.firstIn(response).code(), words);
    }

    /// Passes the result to `reply`. A non-retriable error goes to `refused` instead, which skips
    /// further attempts.
    void deliver(R response, Reply<P> reply, BiConsumer<ErrorCode, String> refused) {
      List<P> parts = all.apply(response);
      if (parts.isEmpty()) {
        reply.failed(ErrorCode.NETWORK_EXCEPTION, "the response contains no result");
        return;
      }
      P one =
          parts.stream()
              .filter(part -> code.applyAsInt(part) != ErrorCode.NONE.code())
              .findFirst()
              .orElse(parts.getFirst());
      ErrorCode error = ErrorCode.of((short) code.applyAsInt(one));
      String said = words.apply(one);
      String line = said == null || said.isBlank() ? error.toString() : said;
      switch (error) {
        case NONE -> reply.answered(one);
        case NOT_CONTROLLER,
            REQUEST_TIMED_OUT,
            COORDINATOR_NOT_AVAILABLE,
            COORDINATOR_LOAD_IN_PROGRESS,
            NOT_COORDINATOR,
            THROTTLING_QUOTA_EXCEEDED ->
            reply.failed(error, line);
        default -> refused.accept(error, line);
      }
    }
  }
}
