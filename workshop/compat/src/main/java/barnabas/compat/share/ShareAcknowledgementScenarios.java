package barnabas.compat.share;

import static barnabas.compat.harness.JavaCluster.text;
import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.equal;
import static barnabas.compat.harness.Scenarios.failsWith;
import static barnabas.compat.share.ShareWorker.fresh;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RENEW;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.header.Header;

/// Tests what becomes of delivered records: acknowledgements, locks and dead letters.
record ShareAcknowledgementScenarios(ClusterView cluster) {
  private static final String SHORT_LOCK = "share.record.lock.duration.ms=2000";

  void addTo(Scenarios all) {
    all.add("a poll or a commit accepts records implicitly", this::implicit);
    all.add("commitSync and commitAsync report to the callback", this::callbacks);
    all.add("a released record returns, an accepted or rejected one does not", this::verdicts);
    all.add("a record is given up at the delivery limit", this::limit);
    all.add("a record that fails every batch is given up without the others", this::poison);
    all.add("an expired lock passes the record on, and its late acceptance fails", this::expiry);
    all.add("a renewed lock outlasts its duration", this::renewal);
    all.add("a group can forbid renewals", this::noRenewal);
    all.add("closing commits acknowledgements and releases the other records", this::closing);
    all.add("dead letters name their origin, group, attempts and reason", () -> letters(false));
    all.add("dead letters have key and value if the group says so", () -> letters(true));
  }

  void restart(Broker broker) throws Exception {
    try (var queue = new ShareQueue(cluster, "restart")) {
      queue.write(0, 3);
      ShareWorker worker = queue.worker();
      equal(worker.take(), fresh(0, 3));
      worker.commit(ACCEPT, RELEASE, REJECT);

      broker.killAndRestart();

      equal(worker.accept(1), "1#2");
      queue.write(3, 4);
      equal(worker.accept(1), "3#1");
      queue.awaitLag(0);
    }
  }

  private void implicit() throws Exception {
    try (var queue = new ShareQueue(cluster, "implicit")) {
      ShareWorker worker = queue.worker(Map.of("share.acknowledgement.mode", "implicit"));
      queue.write(0, 5);
      equal(worker.take(), fresh(0, 5));
      queue.write(5, 7);
      equal(worker.take(), fresh(5, 7));
      queue.awaitLag(2);

      equal(List.copyOf(worker.consumer.commitSync().values()), List.of(Optional.empty()));
      queue.awaitLag(0);
    }
  }

  private void callbacks() throws Exception {
    try (var queue = new ShareQueue(cluster, "callbacks")) {
      List<String> reported = new ArrayList<>();
      ShareWorker worker = queue.worker();
      worker.consumer.setAcknowledgementCommitCallback(
          (offsets, error) ->
              offsets.values().forEach(each -> reported.add(new TreeSet<>(each) + " " + error)));
      queue.write(0, 2);
      worker.accept(2);
      queue.write(2, 4);
      equal(worker.take(), fresh(2, 4));
      worker.acknowledge(ACCEPT, REJECT);
      worker.consumer.commitAsync();

      await("both callbacks", () -> worker.poll().isEmpty() && reported.size() >= 2);
      equal(reported, List.of("[0, 1] null", "[2, 3] null"));
      queue.awaitLag(0);
    }
  }

  private void verdicts() throws Exception {
    try (var queue = new ShareQueue(cluster, "verdicts")) {
      queue.write(0, 5);
      ShareWorker worker = queue.worker();
      equal(worker.take(), fresh(0, 5));
      worker.commit(ACCEPT, RELEASE, REJECT, RELEASE, ACCEPT);
      queue.awaitLag(2);

      equal(worker.accept(2), "1#2 3#2");
      queue.awaitLag(0);
    }
  }

  private void limit() throws Exception {
    try (var queue = new ShareQueue(cluster, "limit", "share.delivery.count.limit=3")) {
      queue.write(0, 1);
      ShareWorker worker = queue.worker();
      for (int attempt = 1; attempt <= 3; attempt++) {
        equal(worker.take(), "0#" + attempt);
        worker.commit(RELEASE);
      }

      queue.write(1, 2);
      equal(worker.accept(1), "1#1");
      queue.awaitLag(0);
    }
  }

  /// The worker writes each poll's records to a store at once, and releases all if that fails.
  private void poison() throws Exception {
    try (var queue = new ShareQueue(cluster, "poison")) {
      queue.write(0, 8);
      ShareWorker worker = queue.worker();
      var accepted = new TreeSet<String>();
      Wait.poll(
          Duration.ofSeconds(10),
          Duration.ZERO,
          () -> {
            if (worker.poll().contains("2#")) {
              worker.commit(RELEASE);
            } else if (!worker.held().isEmpty()) {
              worker.commit(ACCEPT);
              worker.held().forEach(record -> accepted.add(record.value()));
            }
            return accepted.size() == 7;
          });

      equal(String.join(" ", accepted), "0 1 3 4 5 6 7");
    }
  }

  private void expiry() throws Exception {
    try (var queue = new ShareQueue(cluster, "expiry", SHORT_LOCK)) {
      queue.write(0, 2);
      ShareWorker slow = queue.worker();
      equal(slow.take(), fresh(0, 2));
      equal(slow.consumer.acquisitionLockTimeoutMs(), Optional.of(2000));

      ShareWorker next = queue.worker();
      equal(next.take(), "0#2 1#2");
      failsWith(InvalidRecordStateException.class, () -> slow.commit(ACCEPT));
      next.commit(ACCEPT);
      queue.awaitLag(0);
    }
  }

  private void renewal() throws Exception {
    try (var queue = new ShareQueue(cluster, "renewal", SHORT_LOCK)) {
      queue.write(0, 1);
      ShareWorker slow = queue.worker();
      equal(slow.take(), "0#1");
      ShareWorker other = queue.worker();
      for (int round = 0; round < 6; round++) {
        slow.commit(RENEW);
        other.staysIdle(Duration.ofMillis(500));
        equal(slow.take(), "0#1");
      }

      slow.commit(ACCEPT);
      queue.awaitLag(0);
    }
  }

  private void noRenewal() throws Exception {
    try (var queue = new ShareQueue(cluster, "fixed", "share.renew.acknowledge.enable=false")) {
      queue.write(0, 1);
      ShareWorker worker = queue.worker();
      worker.take();

      failsWith(InvalidRecordStateException.class, () -> worker.commit(RENEW));
    }
  }

  private void closing() throws Exception {
    try (var queue = new ShareQueue(cluster, "closing", "share.record.lock.duration.ms=60000")) {
      queue.write(0, 3);
      ShareWorker first = queue.worker();
      equal(first.take(), fresh(0, 3));
      first.consumer.acknowledge(first.held().get(1));
      first.close();

      equal(queue.worker().accept(2), "0#2 2#2");
      queue.awaitLag(0);
    }
  }

  private void letters(boolean copies) throws Exception {
    try (var queue = new ShareQueue(cluster, "dead-" + copies, "share.delivery.count.limit=2")) {
      String letters = "dlq." + queue.name();
      var topic = new NewTopic(letters, 1, (short) 1);
      topic.configs(Map.of("errors.deadletterqueue.group.enable", "true"));
      queue.admin().createTopics(List.of(topic)).all().get();
      queue.configure("errors.deadletterqueue.topic.name=" + letters);
      queue.configure("errors.deadletterqueue.copy.record.enable=" + copies);
      queue.write(0, 3);
      ShareWorker worker = queue.worker();
      equal(worker.take(), fresh(0, 3));
      worker.commit(ACCEPT, REJECT, RELEASE);
      cluster.awaitRecords(letters, 1);
      equal(worker.take(), "2#2");
      worker.commit(RELEASE);
      cluster.awaitRecords(letters, 2);

      String form =
          "%s {delivery.count=%d, group=%s, message=%s, offset=%2$d, partition=0, topic=%3$s}";
      equal(
          cluster.contents(letters).stream().map(ShareAcknowledgementScenarios::letter).toList(),
          List.of(
              form.formatted(copies ? "key=1" : "=", 1, queue.name(), "Offset rejected by client."),
              form.formatted(
                  copies ? "key=2" : "=",
                  2,
                  queue.name(),
                  "Offset delivery count exceeded the threshold.")));
      queue.awaitLag(0);
    }
  }

  /// A dead letter's key and value, and its headers of KIP-1191.
  private static String letter(ConsumerRecord<byte[], byte[]> record) {
    String prefix = "__dlq.errors.";
    var headers = new TreeMap<String, String>();
    for (Header header : record.headers()) {
      if (header.key().startsWith(prefix)) {
        headers.put(header.key().substring(prefix.length()), text(header.value()));
      }
    }
    return "%s=%s %s"
        .formatted(
            record.key() == null ? "" : text(record.key()),
            record.value() == null ? "" : text(record.value()),
            headers);
  }
}
