package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.queues.QueueSettings;
import barnabas.admin.records.BinaryFormat;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.client.AcquiredRecord.AcknowledgeType;
import barnabas.client.Admin;
import barnabas.client.ConsumerSettings;
import barnabas.client.QueueSetup;
import barnabas.client.ShareConsumerSettings;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.schemas.format.RecordDecoder;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.NewQueueOptions;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.CommandSchemas;
import barnabas.tools.schemas.RegistryOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// Reads topics and prints their records.
@Command(
    name = "consume",
    description = {
      "Prints the committed records of topics up to the end that they have when the command begins.",
      "With a group, resumes where the group stopped, and commits what was printed.",
      "On a terminal, keys and values that name a schema are printed as JSON."
    },
    footer = {
      "  ./barnabas consume greetings",
      "  ./barnabas consume greetings --follow",
      "  ./barnabas consume greetings flights --format '%%t: %%s\\n'",
      "  ./barnabas consume flights --group delays --count 5000",
      "  ./barnabas consume mails --queue mailers --follow",
      "  ./barnabas consume flights --from 2001-01-10T18:20:00Z --count 10",
      "  ./barnabas consume flights --from 2001-01-10 --until 2001-01-11",
      "  ./barnabas consume flights --from -5 --partition 2    the last five of partition 2",
      "  ./barnabas consume orders --from 10m --key 17         of the last ten minutes, key 17",
      "  ./barnabas consume flights --from latest --follow --format '%%p %%o %%k: %%s\\n'",
      "  ./barnabas consume flights --partition 0 --from 100 --until 200",
      "  ./barnabas consume orders --decode | jq .amount       Avro, Protobuf or JSON Schema",
      "  ./barnabas consume flights --json | jq .value"
    })
public final class ConsumeCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topic, or several.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Read as a member of this group; a group without offsets begins at --from.")
  @Nullable String group;

  @Option(
      names = {"-q", "--queue"},
      paramLabel = "QUEUE",
      description = "Work for this queue (a share group): accept each record once it is printed.")
  @Nullable String queue;

  @Option(
      names = "--release",
      description = "With --queue: release each record for a retry instead.")
  boolean release;

  @Option(names = "--reject", description = "With --queue: reject each record instead.")
  boolean reject;

  @Mixin NewQueueOptions newQueue = new NewQueueOptions();

  @Spec @Nullable CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      defaultValue = "earliest",
      description =
          "earliest, latest, an offset, -N for the last N records of each partition, a time in ISO"
              + " 8601, or how long ago, such as 10m (default: ${DEFAULT-VALUE}).")
  String from = "earliest";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "As --from, but always a time, such as 1h.")
  @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "WHERE",
      description = "Only the records before this offset of each partition, or before this time.")
  @Nullable String until;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Only this partition, or a comma-separated list.")
  List<Integer> partitions = new ArrayList<>();

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Stop after N records.")
  long count = Long.MAX_VALUE;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "TEXT",
      description = "Only records with this key.")
  @Nullable String key;

  @Option(
      names = {"-f", "--follow"},
      description = "Don't stop at the end; wait for more until Ctrl-C.")
  boolean follow;

  @Option(
      names = "--isolation-level",
      paramLabel = "LEVEL",
      description =
          "read_committed (default) leaves out aborted transactions and stops before open ones;"
              + " read_uncommitted prints their records too.")
  @Nullable String isolation;

  @Option(
      names = "--format",
      paramLabel = "TEXT",
      defaultValue = "%s\\n",
      description =
          "How to print a record: %%s value, %%k key, %%t topic, %%p partition, %%o offset, %%T"
              + " timestamp in milliseconds, %%d timestamp as a date, %%h headers (default:"
              + " ${DEFAULT-VALUE}).")
  String format = "%s\\n";

  @Option(names = "--json", description = "One JSON object per line.")
  boolean json;

  @Option(names = "--decode", description = "Decode records that name a schema, also for a pipe.")
  boolean decode;

  @Option(names = "--no-decode", description = "Decode nothing, also on a terminal.")
  boolean noDecode;

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      converter = FormatName.class,
      description = "Print binary keys as long, int, double or hex.")
  @Nullable BinaryFormat keyFormat;

  @Option(
      names = "--value-format",
      paramLabel = "FORMAT",
      converter = FormatName.class,
      description = "Print binary values as long, int, double or hex.")
  @Nullable BinaryFormat valueFormat;

  @Mixin RegistryOptions registry = new RegistryOptions();

  public ConsumeCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    if (since != null && !from.equals("earliest")) {
      throw ToolFailure.usage("--from, --since: give one of them");
    }
    long nowMs = System.currentTimeMillis();
    StartingPoint start =
        since == null
            ? StartingPoint.of("--from", from, nowMs)
            : new StartingPoint.Since(Times.toSearchFor("--since: ", since, nowMs));
    check(start);
    var wish =
        new RecordSelection(
            topics.stream().distinct().toList(),
            partitions,
            start,
            StartingPoint.of("--until", until == null ? "latest" : until, nowMs),
            count,
            key,
            follow);
    boolean decodes = decode || (terminal.screens().out() && !noDecode);
    var schemas = new CommandSchemas("consume", registry, connecting, terminal);
    RecordDecoder decoder = decodes ? new RecordDecoder(schemas) : RecordDecoder.NONE;
    RecordFormat printed =
        (json ? RecordFormat.json() : RecordFormat.of(format))
            .with(decoder, keyFormat, valueFormat);
    BooleanSupplier decodingFailed = () -> decode && schemas.hasFailed();
    if (queue != null) {
      work(queue, printed, decodingFailed);
      return 0;
    }
    ConsumerSettings settings = settings(start);
    try (ToolLoop loop = connecting.loop()) {
      reportAbsent(loop, wish.topics());
      ConsumeRun reading =
          loop.await(
              promise -> promise.complete(new ConsumeRun(loop, settings, wish, printed, terminal)));
      try (var _ = new ShutdownHook(reading::interrupt)) {
        if (!loop.<Boolean>await(reading::begin)) {
          return ToolFailure.REFUSED;
        }
      }
      if (decodingFailed.getAsBoolean()) {
        throw new ToolFailure("all records were printed, but some could not be decoded");
      }
      return 0;
    }
  }

  private void work(String name, RecordFormat printed, BooleanSupplier decodingFailed) {
    var settings =
        connecting.settings(
            Map.of("group.id", name),
            ShareConsumerSettings::of,
            ShareConsumerSettings::unknownKeys);
    AcknowledgeType verdict =
        release
            ? AcknowledgeType.RELEASE
            : reject ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
    try (var admin = connecting.admin();
        ToolLoop loop = connecting.loop()) {
      boolean exists = Lookups.queueExists(admin, name);
      List<String> distinct = topics.stream().distinct().toList();
      reportAbsent(loop, distinct);
      newQueue.check(admin, name, distinct);
      if (!exists) {
        admin.<Boolean>change((one, reply) -> new QueueSetup(one).prepare(name, reply));
      }
      if (!follow) {
        warnOfOpenTransactions(admin, name, distinct);
      }
      new QueueRun(loop, settings, admin, printed, decodingFailed, terminal)
          .run(distinct, verdict, count, follow);
    }
  }

  private void warnOfOpenTransactions(BlockingAdmin admin, String name, List<String> read) {
    List<TopicPartition> held = new ArrayList<>();
    for (String topic : read) {
      Topology.Topic online = Lookups.online(Lookups.existingTopic(admin, topic));
      Map<TopicPartition, Long> ends = Lookups.offsets(admin, online, Admin.LATEST);
      Lookups.stableOffsets(admin, online)
          .forEach(
              (partition, stable) -> {
                if (stable < ends.getOrDefault(partition, 0L)) {
                  held.add(partition);
                }
              });
    }
    if (!held.isEmpty() && QueueSettings.mayReadCommitted(admin, name)) {
      terminal.message(ConsumeRun.stopsBefore(held));
    }
  }

  private void checkQueue() {
    if ((release || reject) && (queue == null || (release && reject))) {
      throw ToolFailure.usage("--release, --reject: give one of them, with --queue");
    }
    for (String option :
        List.of(
            "--group",
            "--from",
            "--since",
            "--until",
            "--partition",
            "--key",
            "--isolation-level")) {
      if (queue != null
          && spec != null
          && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw ToolFailure.usage(
            option
                + " can't be used with --queue; './barnabas queues set' and 'queues reset' choose a queue's records");
      }
    }
  }

  private void reportAbsent(ToolLoop loop, List<String> names) {
    Topology known = connecting.reach(loop, names);
    List<String> absent =
        names.stream().filter(name -> MissingTopics.isAbsent(known, name)).toList();
    List<String> others = absent.isEmpty() ? List.of() : connecting.topicsToSuggest(loop);
    for (String name : absent) {
      if (!follow) {
        throw MissingTopics.missing(others, name);
      }
      String suggestion = MissingTopics.suggestion(others, name);
      terminal.message("consume: waiting for topic " + name + " to be created" + suggestion);
    }
  }

  private void check(StartingPoint start) {
    registry.check();
    checkQueue();
    if (json && (keyFormat != null || valueFormat != null)) {
      throw ToolFailure.usage(
          "--key-format and --value-format can't be used with --json, which keeps the bytes; use --format");
    }
    if (decode && noDecode) {
      throw ToolFailure.usage("--decode, --no-decode: give one of them");
    }
    if (group != null && !partitions.isEmpty()) {
      throw ToolFailure.usage("a group assigns partitions itself; leave out -p");
    }
    boolean anywhere =
        !(start instanceof StartingPoint.Earliest || start instanceof StartingPoint.Latest);
    if (group != null && anywhere) {
      throw ToolFailure.usage(
          "a group resumes at its committed offsets; './barnabas groups reset' moves it");
    }
    if (until != null && (follow || group != null)) {
      throw ToolFailure.usage("--until can't be used with --follow or --group");
    }
    if (isolation != null && !isolation.matches("(?i)read[-_](un)?committed")) {
      throw ToolFailure.usage("--isolation-level: give read_committed or read_uncommitted");
    }
    if (count < 1) {
      throw ToolFailure.usage("--count: " + count + " is less than 1");
    }
  }

  private ConsumerSettings settings(StartingPoint start) {
    var settings = new TreeMap<String, String>();
    boolean latest = start instanceof StartingPoint.Latest;
    settings.put("auto.offset.reset", latest ? "latest" : "earliest");
    settings.put("allow.auto.create.topics", "false");
    settings.put("enable.auto.commit", "false");
    // So that the end is noticed soon.
    settings.put("fetch.max.wait.ms", follow ? "500" : "50");
    if (isolation != null || !connecting.given().containsKey("isolation.level")) {
      settings.put("isolation.level", isolation == null ? "read_committed" : isolation);
    }
    if (group != null) {
      settings.put("group.id", group);
    }
    return connecting.settings(settings, ConsumerSettings::of, ConsumeCommand::unknownKeys);
  }

  /// Kafka's `max.poll.records` is accepted and ignored, since it does not affect the output.
  private static List<String> unknownKeys(Map<String, String> settings) {
    return ConsumerSettings.unknownKeys(settings).stream()
        .filter(key -> !key.equals("max.poll.records"))
        .toList();
  }

  /// Reads a format's name in any letter case.
  static final class FormatName implements ITypeConverter<BinaryFormat> {
    @Override
    public BinaryFormat convert(String name) {
      return Stream.of(BinaryFormat.values())
          .filter(each -> each.name().equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(() -> new TypeConversionException("give long, int, double or hex"));
    }
  }
}
