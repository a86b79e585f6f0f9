package barnabas.broker.standby;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.Users;
import barnabas.metadata.schema.Event;
import barnabas.wire.TakeStandbyPointResponse.PointDefault;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The settings that belong to a point: those of one image that a copy of the cluster needs.
///
/// @param events an entry of the metadata log
/// @param hash of the events and the defaults; never 0
public record PointSettings(ByteBuffer events, List<PointDefault> topicDefaults, long hash) {

  /// An estimate of the work of [#of], in the entries of `LargeRequests`.
  public static long entriesOf(ClusterImage image) {
    return 4L * image.configs().size()
        + image.acls().all().size()
        + image.quotas().size()
        + image.users().credentials().size();
  }

  /// Callable on any thread.
  public static PointSettings of(ClusterImage image, Configs configs, boolean withUsers) {
    ByteBuffer events = EventCodec.encode(events(image, configs, withUsers));
    List<PointDefault> defaults = new ArrayList<>();
    var text = new Writer();
    for (String key : configs.catalogue().topicKeys().keySet()) {
      // The default of min.insync.replicas grows with the cluster.
      String value =
          key.equals(MinIsr.KEY) ? configs.broker(image, key) : configs.topic(image, Map.of(), key);
      defaults.add(new PointDefault(key, value));
      text.string(key, true);
      text.string(value, true);
    }
    long hash = hashOf(events, text.toBuffer());
    return new PointSettings(events, defaults, hash == 0 ? 1 : hash);
  }

  /// The first 64 bits of SHA-256.
  static long hashOf(ByteBuffer... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (ByteBuffer part : parts) {
        digest.update(part.duplicate());
      }
      return ByteBuffer.wrap(digest.digest()).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static List<Event> events(ClusterImage image, Configs configs, boolean withUsers) {
    List<Event> events = new ArrayList<>();
    image.acls().all().forEach(acl -> events.add(ImageEvents.acl(acl, false)));
    image
        .quotas()
        .forEach(
            (entity, quotas) ->
                quotas.forEach(
                    (key, value) -> events.add(ImageEvents.quota(entity, key, value, false))));
    image
        .configs()
        .forEach(
            (resource, set) ->
                set.forEach(
                    (key, value) -> {
                      if (isCopied(configs, resource, key, value)) {
                        events.add(ImageEvents.config(resource, key, value));
                      }
                    }));
    if (withUsers) {
      image.users().credentials().forEach((key, stored) -> events.add(Users.set(key, stored)));
    }
    return events;
  }

  private static boolean isCopied(
      Configs configs, ConfigResource resource, String key, String value) {
    return switch (resource.kind()) {
      case TOPIC, GROUP -> true;
      case BROKER -> configs.mayLeaveCluster(resource, key, value) && !Configs.isClusterState(key);
      case CLIENT_METRICS -> false;
    };
  }
}
