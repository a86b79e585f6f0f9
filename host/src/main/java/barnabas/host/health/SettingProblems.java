package barnabas.host.health;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.TierConfigs;
import barnabas.security.tls.Expiry;
import barnabas.security.tls.TlsContext;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the problems that a node's settings and the metadata show: certificates that expire,
/// overdue backups, unfinished imports, and a missing remote store. Immutable.
public record SettingProblems(ServerSettings settings, Configs configs) {

  /// @param ofInstallation the warnings of the container image's entry point
  /// @return a list that the caller may extend
  public List<Problem> find(ClusterImage image, List<String> ofInstallation, long nowMs) {
    List<Problem> found = new ArrayList<>();
    for (String warning : ofInstallation) {
      String[] sentences = warning.split("(?<=\\.) ", 2);
      found.add(
          new Problem(
              ProblemKind.INSTALLATION,
              "node " + settings.nodeId(),
              "Broker %d may lose its data".formatted(settings.nodeId()),
              sentences[0],
              sentences.length > 1 ? sentences[1] : ""));
    }
    for (ListenerSetting listener : settings.allListeners()) {
      if (listener.tls() instanceof TlsContext tls) {
        tls.overdue(Instant.ofEpochMilli(nowMs)).stream()
            .findFirst()
            .ifPresent(first -> found.add(ofCertificate(listener.name(), first, nowMs)));
      }
    }
    if (ofBackups(image, nowMs) instanceof Problem overdue) {
      found.add(overdue);
    }
    if (ofStore(image) instanceof Problem missing) {
      found.add(missing);
    }
    if (ofImports(image) instanceof Problem unfinished) {
      found.add(unfinished);
    }
    return found;
  }

  private Problem ofCertificate(String listener, Expiry expiry, long nowMs) {
    Instant end = expiry.end();
    long leftMs = end.toEpochMilli() - nowMs;
    boolean expired = leftMs <= 0;
    return new Problem(
        expired ? ProblemKind.CERTIFICATE_EXPIRED : ProblemKind.CERTIFICATE_EXPIRING,
        "node %d %s".formatted(settings.nodeId(), listener),
        "%s the listener %s on node %d %s"
            .formatted(
                expiry.trusted() ? "An authority in the trust store of" : "A certificate of",
                listener,
                settings.nodeId(),
                expired ? "has expired" : "expires in " + Durations.format(leftMs / 1_000.0)),
        "its validity ends at %s (%s)".formatted(end, expiry.subject()),
        expiry.trusted()
            ? "The certificates that it has issued are refused from then on. Add the next authority to all trust stores, replace those certificates, and remove this one."
            : "Clients refuse it from then on. Replace the files of the key store, which the broker reloads; './barnabas secure renew' does that for its own certificates.",
        expired ? end.toEpochMilli() : Problem.UNKNOWN);
  }

  private @Nullable Problem ofBackups(ClusterImage image, long nowMs) {
    long ageMsMax = configs.brokerNumber(image, Configs.BACKUP_AGE_MS_MAX);
    long lastMs = configs.brokerNumber(image, Configs.BACKUP_LAST_MS);
    if (ageMsMax < 0 || (lastMs >= 0 && nowMs - lastMs <= ageMsMax)) {
      return null;
    }
    return new Problem(
        ProblemKind.BACKUP_OVERDUE,
        "cluster",
        "The backup is overdue",
        "%s allows %s, and %s"
            .formatted(
                Configs.BACKUP_AGE_MS_MAX,
                Durations.format(ageMsMax / 1_000.0),
                lastMs < 0
                    ? "no backup of the whole cluster is known"
                    : "the last one ended %s ago"
                        .formatted(Durations.format((nowMs - lastMs) / 1_000.0))),
        "Run './barnabas backup DESTINATION', and check the job that should have run it.",
        lastMs < 0 ? Problem.UNKNOWN : lastMs + ageMsMax);
  }

  /// It names no topic, since not everybody who sees it may describe them.
  private static @Nullable Problem ofImports(ClusterImage image) {
    long count =
        image.configs().values().stream()
            .filter(own -> !own.getOrDefault(TopicSettings.IMPORT_SOURCE, "").isBlank())
            .count();
    return count == 0
        ? null
        : new Problem(
            ProblemKind.IMPORT_UNFINISHED,
            "cluster",
            "Producers are refused in " + Counts.of(count, "topic"),
            "an import, a restore or a rebuild is running, or was interrupted",
            "'./barnabas doctor' names the topics. Run an interrupted command again. './barnabas import finish --from SOURCE' ends an import.");
  }

  private @Nullable Problem ofStore(ClusterImage image) {
    if (settings.store() != null || !image.brokers().containsKey(settings.nodeId())) {
      return null;
    }
    return image.configs().keySet().stream()
        .filter(each -> each.kind() == ConfigResource.Kind.TOPIC)
        .map(ConfigResource::name)
        .filter(topic -> TierConfigs.isEnabled(image, topic))
        .findAny()
        .map(
            _ ->
                new Problem(
                    ProblemKind.STORE_MISSING,
                    "node " + settings.nodeId(),
                    "Broker %d can't upload or read the records of tiered topics"
                        .formatted(settings.nodeId()),
                    "it was started without " + TierConfigs.URL,
                    "Add that setting with the cluster's store, and restart the broker."))
        .orElse(null);
  }
}
