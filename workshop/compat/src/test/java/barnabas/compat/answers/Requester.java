package barnabas.compat.answers;

import barnabas.harness.Wait;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.MetadataResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Asks one broker, and keeps what it answers.
final class Requester implements AutoCloseable {
  /// How long a broker may take until what it was told is in force.
  private static final Duration SETTLING = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final String TOO_NEW = "a version too new";

  /// A request in one version.
  ///
  /// @param textHash of the request's text, so that a changed request has no recorded response
  record Question(String script, String description, int textHash, ApiKey api, short version) {}

  /// The versions of an API.
  record Range(short lowest, short highest) {}

  /// A request was not answered, so that no further question can rest on the answer.
  static final class NoAnswerException extends RuntimeException {
    NoAnswerException(String message) {
      super(message);
    }
  }

  /// A request that is on its way, on a connection of its own.
  final class Pending {
    private final Link own;
    private final Question question;

    private Pending(Link own, Question question) {
      this.own = own;
      this.question = question;
    }

    /// Waits for the answer.
    <T extends ResponseMessage> T answer(Class<T> type) {
      try (own) {
        return type.cast(receive(own, question));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final String host;
  private final int port;
  private final Fields fields;
  private final Map<ApiKey, Range> served = new EnumMap<>(ApiKey.class);
  private final Map<String, Object> variables = new HashMap<>();
  private final Map<Question, Map<String, String>> answers = new LinkedHashMap<>();
  private String script = "";
  private String user;
  private Link link;

  /// @param address as `host:port`
  /// @param user as for [#as]
  Requester(String address, String user) throws IOException {
    this.user = user;
    int colon = address.lastIndexOf(':');
    host = address.substring(0, colon);
    port = Integer.parseInt(address.substring(colon + 1));
    fields = new Fields(port);
    link = connect();
    link.send(
        (short) 4,
        ApiVersionsRequest.DEFAULT.withClientSoftwareName("a").withClientSoftwareVersion("1"));
    var versions = (ApiVersionsResponse) link.receive(ApiKey.API_VERSIONS, (short) 4);
    for (ApiVersionsResponse.ApiVersion each : versions.apiKeys()) {
      ApiKey api = ApiKey.of(each.apiKey());
      if (api != null) {
        served.put(
            api,
            new Range((short) Math.max(each.minVersion(), api.lowestVersion()), each.maxVersion()));
      }
    }
    let("nobody", new Uuid(0, 2));
    let(
        "cluster",
        await("DescribeCluster", DescribeClusterResponse.class, answer -> true).clusterId());
  }

  /// What the broker serves, of the APIs that have a schema here.
  Map<ApiKey, Range> served() {
    return served;
  }

  /// Leaves only those versions that another serves, too.
  void agree(Map<ApiKey, Range> other) {
    served.keySet().retainAll(other.keySet());
    served.replaceAll(
        (api, own) ->
            new Range(
                (short) Math.max(own.lowest(), other.get(api).lowest()),
                (short) Math.min(own.highest(), other.get(api).highest())));
  }

  /// Asks on for another script, on a fresh connection.
  void begin(String nextScript, String firstUser) {
    script = nextScript;
    as(firstUser);
  }

  /// Asks on as another user, on a fresh connection.
  ///
  /// @param nextUser logs in with PLAIN, with its name as its password; empty for no login
  void as(String nextUser) {
    user = nextUser;
    reconnect();
  }

  /// What it answered: fields by their paths.
  Map<Question, Map<String, String>> answers() {
    return answers;
  }

  /// Makes a topic, and waits until it can be used. `$name` is its id from then on.
  ///
  /// @param more further fields of the topic, each behind a comma
  void topic(String name, int partitions, String more) {
    await(
        "CreateTopics timeoutMs: 10000, topics: [{name: %s, numPartitions: %d, replicationFactor: 1%s}]"
            .formatted(name, partitions, more),
        CreateTopicsResponse.class,
        answer -> true);
    let(name, topicId(name));
    String each =
        IntStream.range(0, partitions)
            .mapToObj("{partitionIndex: %d, timestamp: -1}"::formatted)
            .collect(Collectors.joining(", "));
    await(
        "ListOffsets replicaId: -1, topics: [{name: %s, partitions: [%s]}]".formatted(name, each),
        ListOffsetsResponse.class,
        answer ->
            answer.topics().getFirst().partitions().stream()
                .allMatch(partition -> partition.errorCode() == 0));
  }

  /// Waits until a topic is deleted.
  void awaitGone(String name) {
    await(
        "Metadata topics: [{name: %s}], allowAutoTopicCreation: false".formatted(name),
        MetadataResponse.class,
        answer -> answer.topics().getFirst().errorCode() != 0);
  }

  /// The id of a topic, once all its partitions are led.
  Uuid topicId(String name) {
    MetadataResponse reported =
        await(
            "Metadata topics: [{name: %s}], allowAutoTopicCreation: false".formatted(name),
            MetadataResponse.class,
            answer ->
                answer.topics().getFirst().errorCode() == 0
                    && answer.topics().getFirst().partitions().stream()
                        .allMatch(partition -> partition.errorCode() == 0));
    Uuid id = reported.topics().getFirst().topicId();
    fields.learn(id, name);
    return id;
  }

  /// Sets what `$name` stands for in the requests that follow.
  void let(String name, Object value) {
    variables.put(name, value);
  }

  /// Questions that differ in some places only.
  ///
  /// @param request with a place for each value, as for [String#formatted]
  /// @param rows each a line `what it is about | value | value …`
  static String rows(String request, String rows) {
    return rows.lines()
        .map(row -> row.split(" *\\| *", -1))
        .map(
            parts ->
                parts[0]
                    + "|"
                    + request.formatted((Object[]) Arrays.copyOfRange(parts, 1, parts.length)))
        .collect(Collectors.joining("\n"));
  }

  /// Asks in every version that both brokers serve; `$v` stands for the version.
  ///
  /// @param questions each a line `what it is about | request`
  void each(String questions) {
    for (String line : questions.lines().filter(line -> !line.isBlank()).toList()) {
      String[] parts = line.split("\\|", 2);
      Range range = served.get(request(parts[1], 0).apiKey());
      for (int version = range.lowest(); version <= range.highest(); version++) {
        ask(parts[0].strip(), version, parts[1]);
      }
    }
  }

  /// The same in the newest version alone, for what takes long or rests on the question before.
  void once(String questions) {
    for (String line : questions.lines().filter(line -> !line.isBlank()).toList()) {
      String[] parts = line.split("\\|", 2);
      short version = served.get(request(parts[1], 0).apiKey()).highest();
      ask(parts[0].strip(), version, parts[1]);
    }
  }

  /// Asks one such question in one version.
  void in(int version, String question) {
    String[] parts = question.split("\\|", 2);
    ask(parts[0].strip(), version, parts[1]);
  }

  /// Asks in the newest version that both brokers serve.
  <T extends ResponseMessage> T newest(String description, String text, Class<T> type) {
    ResponseMessage answer =
        ask(description, served.get(request(text, 0).apiKey()).highest(), text);
    if (answer == null) {
      throw new NoAnswerException(description);
    }
    return type.cast(answer);
  }

  private RequestMessage request(String text, int version) {
    variables.put("v", version);
    return RequestText.read(text, variables);
  }

  /// Asks in one version, if that can carry the request.
  ///
  /// @return null if there is no answer
  private @Nullable ResponseMessage ask(String description, int version, String text) {
    RequestMessage request = request(text, version);
    if (!Link.carries((short) version, request)) {
      return null;
    }
    var question =
        new Question(script, description, text.hashCode(), request.apiKey(), (short) version);
    try {
      link.send((short) version, request);
      return receive(link, question);
    } catch (IOException e) {
      note(question, Map.of("outcome", outcome(e)));
      reconnect();
      return null;
    }
  }

  /// Asks in the version behind the newest that both brokers serve.
  void tooNew(ApiKey api) {
    Range range = served.get(api);
    short version = (short) (range.highest() + 1);
    // Such a question to ApiVersions itself is answered in the first version (KIP-511).
    var question = new Question(script, TOO_NEW, 0, api, (short) 0);
    try {
      link.send(range.highest(), version, request(api.protocolName(), 0));
      receive(link, question);
    } catch (IOException e) {
      note(question, Map.of("outcome", outcome(e)));
      reconnect();
    }
  }

  /// Sends bytes on a connection of their own, and notes whether anything comes back.
  ///
  /// @param hex the bytes, length and all
  void bytes(String description, String hex) {
    String outcome = "an answer";
    try (var own = connect()) {
      own.send(HexFormat.of().parseHex(hex));
      own.receiveFrame();
    } catch (IOException e) {
      outcome = outcome(e);
    }
    note(
        new Question(script, description, hex.hashCode(), ApiKey.API_VERSIONS, (short) 0),
        Map.of("outcome", outcome));
  }

  /// The APIs that both brokers serve and nobody has asked about.
  Set<ApiKey> unasked() {
    Set<ApiKey> unasked = EnumSet.copyOf(served.keySet());
    for (Question question : answers.keySet()) {
      if (!question.description().equals(TOO_NEW)) {
        unasked.remove(question.api());
      }
    }
    return unasked;
  }

  private static String outcome(IOException e) {
    return switch (e) {
      case EOFException _, SocketException _ -> "closes the connection";
      case SocketTimeoutException late -> "no answer";
      default -> e + " " + e.getCause();
    };
  }

  /// Asks on a connection of its own, and waits for the answer later.
  Pending later(String description, String text) {
    RequestMessage request = request(text, 0);
    short version = served.get(request.apiKey()).highest();
    try {
      var own = connect();
      own.send(version, request);
      return new Pending(
          own, new Question(script, description, text.hashCode(), request.apiKey(), version));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Asks until the answer is as it should be, and notes nothing: for what has to be in force
  /// before the next question.
  <T extends ResponseMessage> T await(String text, Class<T> type, Predicate<T> settled) {
    short version = served.get(request(text, 0).apiKey()).highest();
    return awaitIn(version, text, type, settled);
  }

  /// The same in one version.
  <T extends ResponseMessage> T awaitIn(
      int asked, String text, Class<T> type, Predicate<T> settled) {
    RequestMessage request = request(text, asked);
    short version = (short) asked;
    var last = new AtomicReference<T>();
    BooleanSupplier isSettled =
        () -> {
          last.set(type.cast(call(version, request)));
          return settled.test(last.get());
        };
    if (!Wait.poll(SETTLING, PAUSE, isSettled::getAsBoolean)) {
      throw new NoAnswerException("timed out; the last answer was " + last.get());
    }
    return last.get();
  }

  private ResponseMessage call(short version, RequestMessage request) {
    try {
      link.send(version, request);
      return link.receive(request.apiKey(), version);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ResponseMessage receive(Link from, Question question) throws IOException {
    try {
      ResponseMessage answer = from.receive(question.api(), question.version());
      note(question, fields.of((Record) answer));
      return answer;
    } catch (MalformedMessageException e) {
      throw new IOException("can't be decoded", e);
    }
  }

  private void note(Question question, Map<String, String> answer) {
    if (answers.put(question, answer) != null) {
      throw new IllegalStateException("asked twice: " + question);
    }
  }

  private Link connect() throws IOException {
    var fresh = new Link(host, port);
    if (!user.isEmpty()) {
      fresh.logIn(user, user);
    }
    return fresh;
  }

  private void reconnect() {
    try {
      link.close();
      link = connect();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
