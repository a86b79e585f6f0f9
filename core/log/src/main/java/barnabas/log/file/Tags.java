package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and changes the tagged fields of a small file. A release adds a field as a tag, because
/// earlier releases keep the tags that they don't know.
public final class Tags {
  private Tags() {}

  /// The value of a tag; null if the list lacks that tag.
  public static @Nullable Reader find(List<UnknownTag> tags, int tag) {
    for (UnknownTag each : tags) {
      if (each.tag() == tag) {
        return new Reader(each.bytes().duplicate());
      }
    }
    return null;
  }

  public static List<UnknownTag> without(List<UnknownTag> tags, int tag) {
    return find(tags, tag) == null
        ? tags
        : tags.stream().filter(each -> each.tag() != tag).toList();
  }

  /// A copy in which a tag has this value. The format requires ascending tags.
  public static List<UnknownTag> with(List<UnknownTag> tags, int tag, ByteBuffer value) {
    List<UnknownTag> all = new ArrayList<>(without(tags, tag));
    int index = 0;
    while (index < all.size() && all.get(index).tag() < tag) {
      index++;
    }
    all.add(index, new UnknownTag(tag, value));
    return all;
  }
}
