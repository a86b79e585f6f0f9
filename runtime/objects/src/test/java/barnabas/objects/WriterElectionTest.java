package barnabas.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/// Seeds interleave the requests of several writers, and let some of them crash.
class WriterElectionTest {
  private static final int ROUNDS_LISTED = 20;

  private final SortedMap<String, byte[]> objects = new TreeMap<>();
  private final Set<String> written = new HashSet<>();
  private final Semaphore paused = new Semaphore(0);
  private final List<Writer> running = new ArrayList<>();
  private Random random = new Random(0);

  @Test
  void allWritersStoreTheSameContent() throws IOException {
    for (int seed = 0; seed < 100 * Integer.getInteger("barnabas.seeds", 3); seed++) {
      random = new Random(seed);
      objects.clear();
      written.clear();
      for (int count = 2 + random.nextInt(3); count > 0; count--) {
        new Writer().start("writer " + count);
      }

      while (!running.isEmpty()) {
        Writer next = running.get(random.nextInt(running.size()));
        for (int steps = 1 << random.nextInt(7); steps > 0 && running.contains(next); steps--) {
          next.step();
        }
      }
      new WriterElection(new Writer(), "a").putIfAbsent(UTF_8.encode("late"));

      assertThat(written).as("seed " + seed).hasSize(1);
    }
  }

  /// One writer's view of the objects. Only one thread runs at a time.
  private final class Writer implements ObjectStore {
    private final Semaphore turn = new Semaphore(0);

    void start(String content) {
      running.add(this);
      Thread.ofVirtual()
          .start(
              () -> {
                try {
                  new WriterElection(this, "a").putIfAbsent(UTF_8.encode(content));
                } catch (IOException e) {
                  if (!"crash".equals(e.getMessage())) {
                    written.add(e.toString());
                  }
                } finally {
                  running.remove(this);
                  paused.release();
                }
              });
      paused.acquireUninterruptibly();
    }

    void step() {
      turn.release();
      paused.acquireUninterruptibly();
    }

    private void awaitTurn() throws IOException {
      if (running.contains(this)) {
        paused.release();
        turn.acquireUninterruptibly();
        if (random.nextInt(500) == 0) {
          throw new IOException("crash");
        }
      }
    }

    @Override
    public void put(String name, ByteBuffer bytes) throws IOException {
      awaitTurn();
      String text = UTF_8.decode(bytes.duplicate()).toString();
      objects.put(name, text.getBytes(UTF_8));
      if (name.equals("a")) {
        written.add(text);
      }
    }

    @Override
    public byte[] get(String name) throws IOException {
      awaitTurn();
      if (!objects.containsKey(name)) {
        throw new MissingObject(name);
      }
      return objects.get(name);
    }

    @Override
    public void get(String name, long position, ByteBuffer target) throws IOException {
      target.put(get(name)[0]);
    }

    /// Reads the rounds at different times, in any order.
    @Override
    public SortedMap<String, Long> list(String folder) throws IOException {
      List<Integer> rounds = new ArrayList<>();
      for (int round = 0; round < ROUNDS_LISTED; round++) {
        rounds.add(round);
      }
      Collections.shuffle(rounds, random);
      SortedMap<String, Long> names = new TreeMap<>();
      for (int round : rounds) {
        if (round < 4) {
          awaitTurn();
        }
        objects.keySet().stream()
            .filter(name -> name.startsWith(folder))
            .map(name -> name.substring(folder.length()))
            .filter(name -> Integer.parseInt(name, 0, 6, 10) % ROUNDS_LISTED == round)
            .forEach(name -> names.put(name, 0L));
      }
      return names;
    }

    @Override
    public void putIfAbsent(String name, ByteBuffer bytes) {
      throw new AssertionError("an election needs no conditional writes");
    }

    @Override
    public void delete(String name) {
      throw new AssertionError("an election needs no permission to delete");
    }

    @Override
    public void close() {}
  }
}
