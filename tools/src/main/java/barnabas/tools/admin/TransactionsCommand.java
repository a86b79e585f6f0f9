package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.facts.HiddenTransactions;
import barnabas.admin.offsets.OpenTransactions;
import barnabas.admin.offsets.OpenTransactions.OpenTransaction;
import barnabas.admin.offsets.TransactionStates;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.client.Transactions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeTransactionsResponse.TransactionState;
import barnabas.wire.ListTransactionsResponse;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows transactions with the records and groups that they block, and aborts them.
@Command(
    name = "transactions",
    addMethodSubcommands = false,
    description = "Shows and aborts transactions.",
    footer = {
      "  ./barnabas transactions list --state Ongoing",
      "  ./barnabas transactions describe invoicing-1",
      "  ./barnabas transactions find-hanging",
      "  ./barnabas transactions abort invoicing-1 --dry-run"
    })
public record TransactionsCommand(Terminal terminal) {

  /// The label of arguments that a shell completes with transactional ids.
  private static final String ID = "TRANSACTIONAL_ID";

  private static final String DRY = "nothing was changed; leave out --dry-run to do it";

  @Command(
      description = "Lists the transactional ids, and what their open transactions block.",
      footer = {
        "  ./barnabas transactions list",
        "  ./barnabas transactions list --state Ongoing --json"
      })
  void list(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              completionCandidates = TransactionStates.class,
              description = "Only those in this state: ${COMPLETION-CANDIDATES}.")
          @Nullable String state,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    List<String> states = state == null ? List.of() : List.of(TransactionStates.named(state));
    try (var admin = here.admin()) {
      var all = new OpenTransactions(admin);
      var table =
          new Table(
              "TRANSACTIONAL ID",
              "STATE",
              "PRODUCER",
              "OPEN FOR",
              "PARTITIONS",
              "RECORDS HELD",
              "GROUPS");
      all.list(states).stream()
          .sorted(Comparator.comparing(ListTransactionsResponse.TransactionState::transactionalId))
          .forEach(one -> addRow(table, all, one, json));
      table.print(terminal.out(), json);
      Lookups.warnIfOffline(admin, OpenTransactions.STATE_TOPIC, terminal::message);
    }
  }

  private static void addRow(
      Table table,
      OpenTransactions all,
      ListTransactionsResponse.TransactionState one,
      boolean json) {
    boolean listedOpen = TransactionStates.OPEN.contains(one.transactionState());
    TransactionState now = listedOpen ? all.describe(one.transactionalId()) : null;
    List<OpenTransaction> open = now == null ? List.of() : all.of(now);
    Double seconds = now == null ? null : openSeconds(now);
    var groups = new TreeSet<String>();
    open.forEach(each -> groups.addAll(all.groupsAt(each.partition())));
    table.add(
        one.transactionalId(),
        now == null ? one.transactionState() : now.transactionState(),
        one.producerId(),
        json || seconds == null ? seconds : Durations.format(seconds),
        now == null ? 0 : OpenTransactions.partitionsOf(now).size(),
        open.stream().mapToLong(OpenTransaction::held).sum(),
        cell(groups, json));
  }

  @Command(
      description = "Shows a transaction, with the records and groups that it blocks.",
      footer = {
        "  ./barnabas transactions describe invoicing-1",
        "  ./barnabas transactions describe invoicing-1 --json | jq .partitions"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = ID) String id,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    try (var admin = here.admin()) {
      var all = new OpenTransactions(admin);
      TransactionState one = existing(all, id);
      Table partitions = partitions(all, one, json);
      if (json) {
        terminal.println(Json.of(object(one, partitions)));
        return;
      }
      terminal.println(head(one));
      partitions.printSection(terminal.out());
    }
  }

  @Command(
      name = "find-hanging",
      description = {
        "Finds transactions that are open in a partition and unknown to their coordinator.",
        "They never time out, and stop read_committed consumers until they are aborted."
      },
      footer = {
        "  ./barnabas transactions find-hanging",
        "  ./barnabas transactions find-hanging --topic invoices --json"
      })
  void findHanging(
      @Mixin ConnectionOptions here,
      @Option(names = "--topic", paramLabel = "TOPIC", description = "Only in this topic.")
          @Nullable String topic,
      @Mixin PartitionChoice choice,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      var all = new OpenTransactions(admin);
      List<OpenTransaction> hanging =
          all.hanging(all.in(chosen(all, topic, choice))).transactions();
      if (hanging.isEmpty() && !json) {
        terminal.println("no transaction hangs");
        return;
      }
      table(all, hanging, json).print(terminal.out(), json);
      terminal.out().flush();
      if (!hanging.isEmpty() && HiddenTransactions.arePossible(admin)) {
        terminal.message(
            "transactions: these may still commit, since " + HiddenTransactions.MESSAGE);
      } else if (!json) {
        terminal.message("'./barnabas transactions abort --topic TOPIC' aborts those of a topic");
      }
    }
  }

  @Command(
      description = {
        "Aborts the open transaction of an id by fencing its producer, which then fails.",
        "With --topic, aborts only hanging transactions, which no coordinator tracks."
      },
      footer = {
        "  ./barnabas transactions abort invoicing-1",
        "  ./barnabas transactions abort --topic invoices --dry-run",
        "  ./barnabas transactions abort --topic invoices --partition 2 --start-offset 4711"
      })
  void abort(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = ID, arity = "0..1") @Nullable String id,
      @Option(
              names = "--topic",
              paramLabel = "TOPIC",
              description = "The hanging transactions of this topic.")
          @Nullable String topic,
      @Mixin PartitionChoice choice,
      @Option(
              names = "--start-offset",
              paramLabel = "OFFSET",
              description = "Only the one that is open from this offset.")
          @Nullable Long start,
      @Option(names = "--dry-run", description = "Only show what would be aborted.") boolean dry,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    if ((id == null) == (topic == null)) {
      throw ToolFailure.usage("give either a transactional id, or --topic for hanging ones");
    }
    if (id != null && (start != null || choice.partitions != null)) {
      throw ToolFailure.usage(
          "a transactional id is aborted in all its partitions: leave out --partition and --start-offset");
    }
    try (var admin = here.admin()) {
      var all = new OpenTransactions(admin);
      if (id != null) {
        Table held = partitions(all, ongoing(all, id), json);
        if (!dry) {
          admin.<Transactions.Identity>change((one, reply) -> one.transactions().fence(id, reply));
        }
        printOutcome(held, dry, "fenced " + id + "; what it had not committed is aborted", json);
        return;
      }
      List<OpenTransaction> meant =
          all.in(chosen(all, topic, choice)).stream()
              .filter(one -> start == null || one.firstOffset() == start)
              .toList();
      // This check comes second, since the cluster's first transaction creates the topic that it
      // reads.
      if (HiddenTransactions.arePossible(admin)) {
        throw new ToolFailure("nothing was aborted, since " + HiddenTransactions.MESSAGE);
      }
      List<OpenTransaction> hanging = toAbort(all, meant);
      if (!dry) {
        hanging.forEach(open -> writeMarker(admin, open));
      }
      printOutcome(table(all, hanging, json), dry, "aborted", json);
    }
  }

  private static void writeMarker(BlockingAdmin admin, OpenTransaction open) {
    admin.<TopicPartition>change(
        (one, reply) -> one.transactions().abortAt(open.partition(), open.producer(), reply));
  }

  private void printOutcome(Table held, boolean dry, String done, boolean json) {
    if (json) {
      var object = new LinkedHashMap<String, Object>();
      object.put("aborted", !dry);
      object.put("partitions", held.objects());
      terminal.println(Json.of(object));
    } else {
      held.print(terminal.out());
      terminal.println(dry ? DRY : done);
    }
  }

  private static List<OpenTransaction> toAbort(OpenTransactions all, List<OpenTransaction> meant) {
    OpenTransactions.Hanging found = all.hanging(meant);
    if (!found.transactions().isEmpty()) {
      return found.transactions();
    }
    String owner = meant.isEmpty() ? null : found.owners().get(meant.getFirst());
    if (owner == null) {
      throw new ToolFailure(
          "no such transaction is open; './barnabas transactions find-hanging' shows the hanging ones");
    }
    throw new ToolFailure(
        ("the transaction in %s does not hang: its coordinator has it, and it may still commit;"
                + " './barnabas transactions abort %s' aborts all of it")
            .formatted(meant.getFirst().partition(), owner));
  }

  private List<TopicPartition> chosen(
      OpenTransactions all, @Nullable String topic, PartitionChoice choice) {
    List<TopicPartition> ofTopic =
        all.partitions().stream()
            .filter(one -> topic == null || one.topic().equals(topic))
            .toList();
    List<TopicPartition> chosen =
        ofTopic.stream().filter(one -> choice.has(one.partition())).toList();
    if (topic != null && chosen.isEmpty()) {
      List<String> topics =
          all.partitions().stream().map(TopicPartition::topic).distinct().toList();
      throw ofTopic.isEmpty()
          ? MissingTopics.missing(topics, topic)
          : new ToolFailure(topic + " has no such partition");
    }
    List<TopicPartition> offline = chosen.stream().filter(one -> !all.hasLeader(one)).toList();
    if (!offline.isEmpty()) {
      terminal.message("transactions: skipped partitions without a leader: " + offline);
    }
    return chosen;
  }

  private static TransactionState existing(OpenTransactions all, String id) {
    TransactionState found = id.isEmpty() ? null : all.describe(id);
    if (found == null) {
      throw new ToolFailure(
          "there is no transactional id " + id + "; './barnabas transactions list' shows them");
    }
    return found;
  }

  private static TransactionState ongoing(OpenTransactions all, String id) {
    TransactionState found = existing(all, id);
    if (!found.transactionState().equals(TransactionStates.ONGOING)) {
      throw new ToolFailure(
          "%s has no transaction to abort: it is %s".formatted(id, found.transactionState()));
    }
    return found;
  }

  private static @Nullable Double openSeconds(TransactionState one) {
    if (!TransactionStates.OPEN.contains(one.transactionState())
        || one.transactionStartTimeMs() < 0) {
      return null;
    }
    return Math.max(0, System.currentTimeMillis() - one.transactionStartTimeMs()) / 1000.0;
  }

  private static String head(TransactionState one) {
    Double seconds = openSeconds(one);
    return "%s  %s%s, timeout %s, producer %d, epoch %d"
        .formatted(
            one.transactionalId(),
            one.transactionState(),
            seconds == null ? "" : ", open for " + Durations.format(seconds),
            Durations.format(one.transactionTimeoutMs() / 1000.0),
            one.producerId(),
            one.producerEpoch());
  }

  private static Map<String, @Nullable Object> object(TransactionState one, Table partitions) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("transactionalId", one.transactionalId());
    object.put("state", one.transactionState());
    object.put("producer", one.producerId());
    object.put("epoch", one.producerEpoch());
    object.put("openFor", openSeconds(one));
    object.put("timeoutMs", one.transactionTimeoutMs());
    object.put("partitions", partitions.objects());
    return object;
  }

  /// A row for each partition of a transaction, also where it has written nothing yet.
  private static Table partitions(OpenTransactions all, TransactionState one, boolean json) {
    List<OpenTransaction> open = all.of(one);
    Table table = table(all, open, json);
    SortedSet<TopicPartition> others = OpenTransactions.partitionsOf(one);
    open.forEach(each -> others.remove(each.partition()));
    for (TopicPartition other : others) {
      table.add(
          other.topic(),
          other.partition(),
          one.producerId(),
          null,
          null,
          null,
          cell(new TreeSet<>(), json));
    }
    return table;
  }

  private static Table table(OpenTransactions all, List<OpenTransaction> open, boolean json) {
    var table =
        new Table(
            "TOPIC", "PARTITION", "PRODUCER", "LAST BATCH", "OPEN FROM", "RECORDS HELD", "GROUPS");
    for (OpenTransaction one : open) {

      table.add(
          one.partition().topic(),
          one.partition().partition(),
          one.producer().producerId(),
          Table.time(one.producer().lastTimestamp(), json),
          one.firstOffset(),
          one.held(),
          cell(all.groupsAt(one.partition()), json));
    }
    return table;
  }

  private static @Nullable Object cell(SortedSet<String> groups, boolean json) {
    if (json) {
      return groups;
    }
    return groups.isEmpty() ? null : String.join(",", groups);
  }
}
