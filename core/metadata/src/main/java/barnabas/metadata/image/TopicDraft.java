package barnabas.metadata.image;

import barnabas.wire.Uuid;

/// A topic while a run of events changes its partitions. Owned by its [ImageBuilder].
record TopicDraft(String name, Uuid id, PartitionList.Draft partitions, BrokerTally.Draft leaders) {

  TopicDraft(Topic from) {
    this(
        from.name(),
        from.id(),
        new PartitionList.Draft(from.partitions()),
        new BrokerTally.Draft(from.leaders()));
  }

  /// The result. The draft must not be used afterwards.
  Topic topic() {
    return new Topic(name, id, partitions.list(), leaders.tally());
  }
}
