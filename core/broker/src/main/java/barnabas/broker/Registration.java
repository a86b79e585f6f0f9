package barnabas.broker;

import barnabas.broker.shard.Shard;
import barnabas.log.directory.LogDirectory;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.command.RegisterWithLogs;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Offload;
import barnabas.wire.ErrorCode;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers a broker's process with the controller, and reports the replicas that it has lost. It
/// starts when the image is up to date and the logs are recovered. Owned by the quorum's loop.
final class Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
  private static final int TIMEOUT_MS = 10_000;
  private static final long RETRY_MS = 250;

  /// A report lasts for two intervals, and so for a day.
  private static final long LOSS_INTERVAL_MS = 12 * 3_600_000;

  private final NodeContext node;
  private final NodeListeners listeners;
  private final NodeLogs nodeLogs;
  private final DirectoryIdentities own;
  private final UnknownLogs unknown;
  private final Outcome<Long> outcome;
  private @Nullable Long duplicateSinceNanos;
  private String warned = "";
  private boolean stopped;

  /// @param outcome gets the broker epoch, once this node's image has it
  Registration(
      NodeContext node, NodeListeners listeners, NodeLogs nodeLogs, Outcome<Long> outcome) {
    this.node = node;
    this.listeners = listeners;
    this.nodeLogs = nodeLogs;
    this.own = new DirectoryIdentities(node, nodeLogs);
    this.unknown =
        new UnknownLogs(node.ports().quorumLoop(), node.metadata(), node.id(), nodeLogs, own);
    this.outcome = outcome;
  }

  void begin() {
    own.check(Outcome.of(_ -> checked(), outcome::failed));
  }

  void stop() {
    stopped = true;
    own.stop();
  }

  private void checked() {
    if (!stopped) {
      unknown.setAside(this::reportLosses, outcome::failed);
    }
  }

  private void reportLosses() {
    if (stopped) {
      return;
    }
    ClusterImage image = node.image();
    List<LogDirectory> directories = nodeLogs.directories();
    // Only the steps of this registration change what the worker reads.
    new Offload(node.ports().quorumLoop(), node.ports().metadataWork(), () -> false)
        .run(
            image.partitionCount() / Offload.READS_PER_ITEM,
            () -> LogLosses.of(image, node.id(), directories, own, unknown.gone()),
            this::register);
  }

  private void register(LogLosses losses) {
    if (stopped) {
      return;
    }
    nodeLogs.keepOffline(losses.offline());
    own.begin(node.incarnation(), Outcome.of(_ -> submit(losses), outcome::failed));
  }

  private void submit(LogLosses losses) {
    if (stopped) {
      return;
    }
    var registration =
        new RegisterBroker(
            node.id(),
            node.incarnation(),
            listeners.endpoints(),
            node.settings().rack(),
            own.ids(),
            losses.offline().isEmpty() ? List.of() : own.gone(),
            nodeLogs.directories().stream().allMatch(LogDirectory::clean),
            own.comparedEpoch(),
            losses.shortened(),
            losses.absent(),
            losses.lost(),
            node.settings().cluster().interBrokerListener());
    Command<RegisterBroker.Answer> command =
        losses.reports().isEmpty()
            ? registration
            : new RegisterWithLogs(registration, losses.reports());
    node.metadata().submit(command, TIMEOUT_MS, answer -> answered(answer, losses));
  }

  private void answered(RegisterBroker.Answer answer, LogLosses losses) {
    if (stopped) {
      return;
    }
    Verdict verdict = answer.refusal();
    String reason = "not registered: " + verdict.message();
    if (!verdict.refused()) {
      Shard first = node.shards().getFirst();
      first
          .loop()
          .post(
              () ->
                  losses
                      .problems()
                      .forEach(each -> first.problems().report(each, LOSS_INTERVAL_MS)));
      own.registered(() -> outcome.done(answer.brokerEpoch()));
    } else if (verdict.code() == ErrorCode.STALE_BROKER_EPOCH) {
      LOG.warn("{} The log directories are compared with the metadata again.", reason);
      own.compare(Outcome.of(_ -> checked(), outcome::failed));
    } else if (isWorthRetrying(verdict.code())) {
      if (!reason.equals(warned)) {
        LOG.warn("{} Trying again.", reason);
      }
      warned = reason;
      node.ports().quorumLoop().after(RETRY_MS, () -> submit(losses));
    } else {
      outcome.failed(new IOException(reason));
    }
  }

  private boolean isWorthRetrying(ErrorCode error) {
    if (error == ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
      return otherMayStop();
    }
    return error == ErrorCode.REQUEST_TIMED_OUT
        || error == ErrorCode.NOT_CONTROLLER
        || (error == ErrorCode.KAFKA_STORAGE_ERROR && !node.isAlone());
  }

  /// The process that holds this id is alive, but may be about to stop.
  private boolean otherMayStop() {
    long nowNanos = node.ports().quorumLoop().nanos();
    if (duplicateSinceNanos == null) {
      duplicateSinceNanos = nowNanos;
    }
    long sessionMs =
        node.settings().configs().brokerNumber(node.image(), "broker.session.timeout.ms");
    return (nowNanos - duplicateSinceNanos) / 1_000_000 < sessionMs + TIMEOUT_MS;
  }
}
