package barnabas.tools;

import barnabas.admin.text.ToolFailure;
import barnabas.application.Admin;
import barnabas.application.Admin.GroupFacts;
import barnabas.application.Cluster;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.schemas.RegistryOptions;
import barnabas.wire.ListTransactionsResponse.TransactionState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Completes topic names, group names, transactional ids and subjects for a shell, by querying the
/// broker that the unfinished command line refers to. Offers nothing if the broker does not answer
/// quickly.
final class NameCompletion {

  private static final long TIMEOUT_MS = 700;

  /// A broker is asked first, and may have to load its registry.
  private static final long REGISTRY_TIMEOUT_MS = 2_000;

  /// Names that need no quotes in any shell.
  private static final Pattern PLAIN = Pattern.compile("[a-zA-Z0-9._-]+");

  private CommandSpec command;
  private @Nullable OptionSpec open;
  private int position;
  private final ConnectionOptions connecting = new ConnectionOptions();
  private final RegistryOptions registry = new RegistryOptions();

  private NameCompletion(CommandSpec all) {
    command = all;
  }

  /// @param line from its beginning to the cursor, the program's name included
  static List<String> of(CommandSpec all, String line) {
    String[] words = line.split("\\s+", -1);
    var typed = new NameCompletion(all);
    for (int i = 1; i < words.length - 1; i++) {
      typed.read(words[i]);
    }
    String last = words[words.length - 1];
    return typed.names().stream()
        .filter(name -> name.startsWith(last) && PLAIN.matcher(name).matches())
        .sorted()
        .toList();
  }

  private void read(String word) {
    CommandLine subcommand = command.subcommands().get(word);
    if (open != null) {
      take(open.longestName(), word);
      open = null;
    } else if (word.startsWith("--") && word.contains("=")) {
      String[] parts = word.split("=", 2);
      take(parts[0], parts[1]);
    } else if (word.startsWith("-")) {
      OptionSpec option = command.findOption(word);
      open = option != null && option.arity().max() > 0 ? option : null;
    } else if (subcommand != null) {
      command = subcommand.getCommandSpec();
      position = 0;
    } else {
      position++;
    }
  }

  private void take(String option, String value) {
    if (option.equals(ConnectionOptions.BOOTSTRAP)) {
      connecting.bootstrap = value;
    } else if (option.equals(ConnectionOptions.CONFIG)) {
      connecting.config = value;
    } else if (option.equals(ConnectionOptions.PROFILE)) {
      connecting.profile = value;
    } else if (option.equals(RegistryOptions.URL)) {
      registry.url = value;
    }
  }

  private Collection<String> names() {
    ArgSpec wanted =
        open != null
            ? open
            : command.positionalParameters().stream()
                .filter(each -> each.index().contains(position))
                .findFirst()
                .orElse(null);
    return switch (wanted == null ? "" : wanted.paramLabel()) {
      case "TOPIC" -> ask(admin -> admin.topics().thenApply(Map::keySet));
      case "GROUP" ->
          ask(admin -> admin.groups().thenApply(all -> all.stream().map(GroupFacts::id).toList()));
      case "TRANSACTIONAL_ID" -> ask(NameCompletion::transactionalIds);
      case "SUBJECT" -> subjects();
      default -> List.of();
    };
  }

  private List<String> subjects() {
    try {
      return registry.subjects(connecting, REGISTRY_TIMEOUT_MS);
    } catch (ToolFailure noneToOffer) {
      return List.of();
    }
  }

  private static CompletableFuture<List<String>> transactionalIds(Admin admin) {
    return admin
        .<List<TransactionState>>ask(
            (one, reply) -> one.transactions().list(List.of(), List.of(), reply))
        .thenApply(all -> all.stream().map(TransactionState::transactionalId).toList());
  }

  private Collection<String> ask(
      Function<Admin, CompletableFuture<? extends Collection<String>>> question) {
    try (Cluster cluster = Cluster.of(connecting.given())) {
      return question.apply(cluster.admin()).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException
        | TimeoutException
        | IllegalArgumentException
        | ToolFailure noneToOffer) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }
}
