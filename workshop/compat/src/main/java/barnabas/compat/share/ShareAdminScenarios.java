package barnabas.compat.share;

import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;
import static barnabas.compat.harness.Scenarios.failsWith;
import static barnabas.compat.share.ShareWorker.fresh;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;

/// Tests the Admin API for share groups.
record ShareAdminScenarios(ClusterView cluster) {

  void addTo(Scenarios all) {
    all.add("a group and its members are listed and described", this::describes);
    all.add("a group with members is neither reset nor deleted", this::inUse);
    all.add("offsets are altered and deleted", this::offsets);
    all.add("a partition that was added before a reset is read from its start", this::grown);
    all.add("a deleted group loses its offsets", this::deletes);
    all.add("a consumer group's id is not a share group's", this::otherType);
  }

  private void describes() throws Exception {
    try (var queue = new ShareQueue(cluster, "described")) {
      queue.write(0, 1);
      ShareWorker worker = queue.worker(Map.of("client.id", "worker", "client.rack", "east"));
      worker.accept(1);

      var listed = queue.admin().listGroups(ListGroupsOptions.forShareGroups()).all().get();
      var listing =
          new GroupListing(
              queue.name(), Optional.of(GroupType.SHARE), "share", Optional.of(GroupState.STABLE));
      check(listed.contains(listing), "listed " + listed);
      ShareMemberDescription member = queue.describe().members().iterator().next();
      equal(
          List.of(member.clientId(), member.rackId(), member.host()),
          List.of("worker", Optional.of("east"), "/127.0.0.1"));
      equal(member.assignment().topicPartitions(), Set.of(queue.partition()));
      equal(member.memberEpoch(), queue.describe().groupEpoch());
      worker.close();
      awaitEmpty(queue);
    }
  }

  private void inUse() throws Exception {
    try (var queue = new ShareQueue(cluster, "busy")) {
      Admin admin = queue.admin();
      String name = queue.name();
      queue.write(0, 1);
      queue.worker().accept(1);

      for (var refused :
          List.of(
              admin.alterShareGroupOffsets(name, Map.of(queue.partition(), 0L)).all(),
              admin.deleteShareGroupOffsets(name, Set.of(name)).all(),
              admin.deleteShareGroups(List.of(name)).all())) {
        failsWith(GroupNotEmptyException.class, refused::get);
      }
    }
  }

  private void offsets() throws Exception {
    try (var queue = new ShareQueue(cluster, "offsets")) {
      queue.write(0, 5);
      work(queue, 0, 5);

      queue.admin().alterShareGroupOffsets(queue.name(), Map.of(queue.partition(), 3L)).all().get();
      equal(requireNonNull(queue.offset()).startOffset(), 3L);
      work(queue, 3, 5);

      queue.admin().deleteShareGroupOffsets(queue.name(), Set.of(queue.name())).all().get();
      equal(queue.offset(), null);
      work(queue, 0, 5);
    }
  }

  private void grown() throws Exception {
    try (var queue = new ShareQueue(cluster, "grown-reset")) {
      queue.write(0, 1);
      work(queue, 0, 1);
      queue.configure("share.auto.offset.reset=latest");
      queue.addPartition(1);

      queue.admin().alterShareGroupOffsets(queue.name(), Map.of(queue.partition(), 1L)).all().get();
      work(queue, 1, 2);
    }
  }

  private void deletes() throws Exception {
    try (var queue = new ShareQueue(cluster, "gone")) {
      List<String> group = List.of(queue.name());
      queue.write(0, 2);
      work(queue, 0, 2);

      queue.admin().deleteShareGroups(group).all().get();
      failsWith(GroupIdNotFoundException.class, queue::describe);
      failsWith(GroupIdNotFoundException.class, queue.admin().deleteShareGroups(group).all()::get);
      work(queue, 0, 2);
    }
  }

  private void otherType() throws Exception {
    try (var queue = new ShareQueue(cluster, "taken")) {
      var offsets = Map.of(queue.partition(), new OffsetAndMetadata(0));
      queue.admin().alterConsumerGroupOffsets(queue.name(), offsets).all().get();

      failsWith(GroupIdNotFoundException.class, queue::describe);
      failsWith(GroupIdNotFoundException.class, queue.worker()::take);
    }
  }

  /// Lets a member accept exactly these numbers and leave.
  private static void work(ShareQueue queue, int from, int to) {
    ShareWorker worker = queue.worker();
    equal(worker.accept(to - from), fresh(from, to));
    worker.close();
    awaitEmpty(queue);
  }

  private static void awaitEmpty(ShareQueue queue) {
    await("an empty group", () -> queue.describe().groupState() == GroupState.EMPTY);
  }
}
