package barnabas.broker.session;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The attachments of one connection, at most one of each class. Owned by its session.
public final class Attachments {
  private final List<Attachment> all = new ArrayList<>(0);

  Attachments() {}

  /// The attachment of this class, or null.
  public <T extends Attachment> @Nullable T find(Class<T> kind) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).getClass() == kind) {
        return kind.cast(all.get(i));
      }
    }
    return null;
  }

  /// Keeps an attachment with the connection, in place of an earlier one of its class.
  public void attach(Attachment next) {
    detach(next.getClass());
    all.add(next);
  }

  /// Removes and notifies the attachment of this class, if there is one.
  public void detach(Class<? extends Attachment> kind) {
    Attachment before = find(kind);
    if (before != null) {
      all.remove(before);
      before.detached();
    }
  }

  /// The connection has closed.
  void close() {
    while (!all.isEmpty()) {
      all.removeLast().detached();
    }
  }

  /// Removes and returns all of them, since the connection leaves this loop.
  List<Attachment> leave() {
    List<Attachment> leaving = List.copyOf(all);
    all.clear();
    leaving.forEach(Attachment::leave);
    return leaving;
  }

  /// Takes over those of a connection that has arrived on the loop with this number.
  void arrive(List<Attachment> arriving, int loop) {
    for (Attachment each : arriving) {
      if (each.arrive(loop)) {
        all.add(each);
      }
    }
  }
}
