package barnabas.broker;

import barnabas.coordinator.GroupRecordCodec;
import barnabas.coordinator.state.GroupEvent;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.QuotaSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.record.BatchBuilder;
import barnabas.replica.remote.StateFolder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Encodes the state that a [StateUploader] stores. The iterators encode on demand, and may be used
/// on any thread.
final class StatePieces {
  private static final int EVENTS_PER_PIECE = 100;

  private StatePieces() {}

  /// The metadata without brokers, tokens and secret configs, and by default without users.
  static Iterator<ByteBuffer> ofMetadata(ClusterImage image, Configs configs) {
    List<Event> changes = new ArrayList<>();
    for (var each :
        image.configs().subMap(ConfigResource.ALL_BROKERS, ConfigResource.group("")).entrySet()) {
      for (var config : each.getValue().entrySet()) {
        String name = config.getKey();
        if (!configs.mayLeaveCluster(each.getKey(), name, config.getValue())) {
          changes.add(ImageEvents.config(each.getKey(), name, null));
        }
      }
    }
    Map<String, String> inForce = configs.inForce(image);
    for (ConfigKey key : configs.catalogue().topicKeys().values()) {
      key.fallbacks()
          .forEach(
              each ->
                  changes.add(
                      ImageEvents.config(
                          StateFolder.DEFAULTS, each.name(), inForce.get(each.name()))));
    }
    Iterable<Event> events = new ImageEvents(image.with(changes), -1)::iterator;
    boolean hasUsers = Boolean.parseBoolean(configs.broker(image, StateFolder.PASSWORDS_KEY));
    return pieces(
        StreamSupport.stream(events.spliterator(), false)
            .filter(each -> each instanceof ScramCredentialSet ? hasUsers : isStored(each)),
        EventCodec::encode);
  }

  /// Batches of `__consumer_offsets`, without the groups of SQL and Connect themselves.
  static Iterator<ByteBuffer> ofGroups(List<GroupEvent> events) {
    return pieces(
        events.stream().filter(each -> !InternalTopic.isOfService(each.groupId())),
        StatePieces::batch);
  }

  /// Encodes lazily. The testkit runs on Java 21, which lacks `Gatherers.windowFixed`.
  private static <E> Iterator<ByteBuffer> pieces(
      Stream<E> events, Function<List<E>, ByteBuffer> encode) {
    Iterator<E> rest = events.iterator();
    return Stream.generate(
            () -> {
              List<E> piece = new ArrayList<>();
              while (piece.size() < EVENTS_PER_PIECE && rest.hasNext()) {
                piece.add(rest.next());
              }
              return piece;
            })
        .takeWhile(piece -> !piece.isEmpty())
        .map(encode)
        .iterator();
  }

  private static boolean isStored(Event event) {
    return event instanceof TopicCreated
        || event instanceof PartitionSet
        || event instanceof RemotePointerSet
        || event instanceof RemoteTopicDeleted
        || event instanceof ConfigSet
        || event instanceof QuotaSet
        || event instanceof AclSet
        || event instanceof ProducerIdsTaken;
  }

  private static ByteBuffer batch(List<GroupEvent> events) {
    var batch = new BatchBuilder();
    events.stream()
        .map(new GroupRecordCodec()::encode)
        .forEach(each -> batch.append(0, each.key(), each.value()));
    return batch.build().bytes();
  }
}
