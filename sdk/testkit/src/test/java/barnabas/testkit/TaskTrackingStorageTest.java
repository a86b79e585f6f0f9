package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TaskTrackingStorageTest {
  private final LinkedBlockingQueue<Outcome<?>> unanswered = new LinkedBlockingQueue<>();
  private final List<String> ended = new CopyOnWriteArrayList<>();
  private final TaskTrackingStorage storage =
      new TaskTrackingStorage(
          new RemoteStorage() {
            @Override
            public <T> void run(Loop owner, Pool pool, Task<T> task, Outcome<T> outcome) {
              unanswered.add(outcome);
            }
          });

  @Test
  void theWaitIncludesATaskThatTheOutcomeOfAnotherStarts() throws InterruptedException {
    start(() -> start(() -> ended.add("second task")));
    Thread waiter = Thread.currentThread();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              while (waiter.getState() != Thread.State.TIMED_WAITING && waiter.isAlive()) {
                Thread.yield();
              }
              unanswered.remove().done(null);
              unanswered.remove().failed(new IOException("the store is down"));
            });

    storage.awaitIdle(Duration.ofHours(1));

    assertThat(ended).containsExactly("second task");
    assertThat(storage.isIdle()).isTrue();
  }

  @Test
  void theWaitForAStoreThatNeverAnswersEndsAtTheLimit() throws InterruptedException {
    start(() -> ended.add("task"));

    storage.awaitIdle(Duration.ofMillis(10));

    assertThat(storage.isIdle()).isFalse();
  }

  private void start(Runnable then) {
    storage.run(
        null, RemoteStorage.Pool.OWNER, _ -> null, Outcome.of(_ -> then.run(), _ -> then.run()));
  }
}
