package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryMerge;
import barnabas.tools.schemas.RegistryOptions;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that `import` and `import finish` share.
final class ImportOptions {
  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin TopicSelection selection = new TopicSelection();
  @Mixin AclCheck acls = new AclCheck();
  @Mixin KeptGroups kept = new KeptGroups();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description = "A broker of the source, or a comma-separated list.")
  @Nullable String from;

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description = "Kafka's client properties for the source, for TLS and SASL.")
  @Nullable String fromConfig;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description = "For the new topics (default: the source's, as far as there are brokers).")
  int replicationFactor;

  /// Connects to both clusters.
  ImportContext connect(Terminal terminal) {
    if (from == null) {
      throw ToolFailure.usage("give the source with --from HOST:PORT");
    }
    var notes = new Notes(terminal, "import");
    Endpoint source =
        Endpoint.of(ConnectionOptions.ofSource(from, fromConfig), "the source: ", notes::add);
    Endpoint target = null;
    try {
      target = Endpoint.of(connecting, "", notes::add);
      requireDistinct(source, target);
      var topics = new TargetTopics(target, notes, replicationFactor);
      var schemas =
          new SchemaCopy(target, new RegistryMerge(connecting, registry, terminal), notes);
      return new ImportContext(
          source,
          target,
          topics,
          new SchemaTopic(source, notes),
          schemas,
          selection,
          terminal,
          notes);
    } catch (ToolFailure failure) {
      source.close();
      if (target != null) {
        target.close();
      }
      throw failure;
    }
  }

  /// Refuses if users could read copies that they can't read at the source.
  void requireAcls(ImportContext context, ImportPlan plan) {
    ClusterSettings source =
        ClusterSettings.aclsOnly(context.source(), denied -> acls.refuse("the source's " + denied));
    Map<String, String> withoutAcls = new TreeMap<>();
    if (selection.namesTopics()) {
      plan.sources().keySet().forEach(name -> withoutAcls.put(name, name));
    }
    acls.require(source, context.target(), withoutAcls);
    if (DefaultAccess.whyOpened(context.source(), context.target()) instanceof String reason) {
      acls.refuse(reason);
    }
  }

  /// Compose files often give different clusters one id.
  private static void requireDistinct(Endpoint source, Endpoint target) {
    if (source.describe().brokers().equals(target.describe().brokers())) {
      throw ToolFailure.usage(
          "source and target are the same cluster; --from names Kafka, and -b HOST:PORT Barnabas");
    }
  }
}
