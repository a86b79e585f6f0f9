package barnabas.broker.session;

import barnabas.auth.Audit;
import barnabas.auth.Logins;
import barnabas.auth.ScramUsers;
import barnabas.auth.Secret;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one loop has for learning who its clients are, on all listeners. Owned by that loop.
/// Nothing is made for logins before the first client needs one.
public final class Reception {
  private static final long MEMORY_BYTES = 4 << 20;

  private final Loop loop;
  private final Work work;
  private final Randomness randomness;
  private final Supplier<ScramUsers> users;
  private final Audit audit;
  private @Nullable Logins logins;
  private @Nullable BufferPool pool;

  /// @param randomness the world's own, not one that follows from a seed
  public Reception(
      Loop loop, Work work, Randomness randomness, Supplier<ScramUsers> users, Audit audit) {
    this.loop = loop;
    this.work = work;
    this.randomness = randomness;
    this.users = users;
    this.audit = audit;
  }

  public Audit audit() {
    return audit;
  }

  /// Something that nobody can guess.
  public Secret drawSecret() {
    return Secret.random(randomness);
  }

  public Logins logins() {
    if (logins == null) {
      logins = new Logins(loop, work, randomness, users);
    }
    return logins;
  }

  /// Memory for what clients send before their login, so that they take none from those after it.
  BufferPool pool() {
    if (pool == null) {
      pool = new BufferPool(MEMORY_BYTES);
    }
    return pool;
  }

  /// See [BufferPool#trim].
  boolean trim() {
    return pool != null && pool.trim();
  }
}
