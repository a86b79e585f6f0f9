package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Loop;
import barnabas.world.Meter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests the real loop beyond its contract.
class HostLoopTest {

  @Test
  void anExceptionThatEscapesIsGivenToTheHookAndNothingMoreRuns() throws Exception {
    var escaped = new CompletableFuture<String>();
    HostLoop loop =
        HostLoop.selecting(
            "loop-0", Meter.NONE, (where, cause) -> escaped.complete(where + " " + cause));
    var ranAfter = new ArrayList<String>();

    loop.post(
        () -> {
          throw new IllegalStateException("bug");
        });
    String reported = escaped.get(60, TimeUnit.SECONDS);
    loop.post(() -> ranAfter.add("after"));
    loop.stop();

    assertThat(reported).isEqualTo("loop-0 java.lang.IllegalStateException: bug");
    assertThat(ranAfter).isEmpty();
  }

  @Test
  void aBlockingLoopRunsMessagesAndTimersToo() throws Exception {
    HostLoop loop = HostLoop.blocking("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var ran = new CompletableFuture<Boolean>();

    loop.post(() -> loop.after(5, () -> ran.complete(true)));

    assertThat(ran.get(60, TimeUnit.SECONDS)).isTrue();
    loop.stop();
  }

  @Test
  void whatWasPostedBeforeTheStopStillRuns() {
    for (boolean blocking : new boolean[] {false, true}) {
      HostLoop loop =
          blocking
              ? HostLoop.blocking("loop-0", Meter.NONE, HostLoopTest::unexpected)
              : HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
      var ran = new ArrayList<Integer>();
      for (int i = 0; i < 100; i++) {
        int number = i;
        loop.post(() -> ran.add(number));
      }

      loop.stop();

      assertThat(ran).hasSize(100);
    }
  }

  @Test
  void aBurstOfMessagesTakesSeveralTurnsAndNoTimerOvertakesIt() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var ran = new ArrayList<String>();
    var done = new CompletableFuture<List<String>>();

    loop.post(
        () -> {
          loop.post(
              () -> {
                loop.after(0, () -> done.complete(List.copyOf(ran)));
                loop.atTurnEnd(() -> ran.add("turn end"));
                ran.add("first");
                loop.post(() -> ran.add("sent meanwhile"));
                spinFor(4_000_000);
              });
          loop.post(() -> spinFor(4_000_000));
          loop.post(() -> ran.add("last"));
        });

    assertThat(done.get(60, TimeUnit.SECONDS))
        .containsExactly("first", "turn end", "last", "sent meanwhile");
    loop.stop();
  }

  private static void spinFor(long nanos) {
    for (long began = System.nanoTime(); System.nanoTime() - began < nanos; ) {
      Thread.onSpinWait();
    }
  }

  @Test
  void workBetweenTwoTurnsIsDoneByTheLoopsThreadButNotOnTheLoop() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var seen = new CompletableFuture<String>();

    loop.post(
        () -> {
          Thread own = Thread.currentThread();
          loop.betweenTurns(
              () -> seen.complete((Thread.currentThread() == own) + " " + loop.current()));
        });

    assertThat(seen.get(60, TimeUnit.SECONDS)).isEqualTo("true false");
    loop.stop();
  }

  @Test
  void anotherThreadGoesOnWithALoopWhoseThreadIsHeldUp() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var release = new CompletableFuture<Boolean>();
    var later = new CompletableFuture<Boolean>();
    var released = new CompletableFuture<Boolean>();

    loop.post(
        () ->
            loop.betweenTurns(
                () -> {
                  release.join();
                  loop.post(() -> released.complete(loop.current()));
                }));
    loop.post(() -> loop.after(1, () -> later.complete(loop.current())));
    boolean wentOn = later.get(60, TimeUnit.SECONDS);
    release.complete(true);

    assertThat(wentOn).isTrue();
    assertThat(released.get(60, TimeUnit.SECONDS)).isTrue();
    loop.stop();
  }

  @Test
  void workThatIsHeldUpDoesNotHoldUpTheWorkBehindIt() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var release = new CompletableFuture<Boolean>();
    var behind = new CompletableFuture<Boolean>();

    loop.post(
        () -> {
          loop.betweenTurns(release::join);
          loop.betweenTurns(() -> behind.complete(true));
        });
    boolean done = behind.completeOnTimeout(false, 60, TimeUnit.SECONDS).get();
    release.complete(true);
    loop.stop();

    assertThat(done).isTrue();
  }

  @Test
  void threadsThatWereHeldUpTakeTheLoopOverAgain() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    var threads = new HashSet<Thread>();

    for (int i = 0; i < 40; i++) {
      var next = new CompletableFuture<Thread>();
      loop.post(
          () -> {
            loop.betweenTurns(next::join);
            loop.post(() -> next.complete(Thread.currentThread()));
          });
      threads.add(next.get(60, TimeUnit.SECONDS));
    }
    loop.stop();

    assertThat(threads).hasSizeBetween(2, 20);
  }

  @Test
  void aBugInWorkBetweenTwoTurnsEndsTheLoop() throws Exception {
    var escaped = new CompletableFuture<String>();
    HostLoop loop =
        HostLoop.selecting(
            "loop-0", Meter.NONE, (_, cause) -> escaped.complete("" + cause.getCause()));

    loop.post(
        () ->
            loop.betweenTurns(
                () -> {
                  throw new IllegalStateException("bug");
                }));

    assertThat(escaped.get(60, TimeUnit.SECONDS)).isEqualTo("java.lang.IllegalStateException: bug");
    loop.stop();
  }

  @Test
  void aLoopStillWakesAfterAnInterruptedThreadPosted() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    for (int i = 0; i < 20; i++) {
      var ran = new CompletableFuture<Boolean>();
      Thread sender =
          Thread.ofPlatform()
              .start(
                  () -> {
                    Thread.currentThread().interrupt();
                    loop.post(() -> ran.complete(true));
                  });

      assertThat(ran.get(60, TimeUnit.SECONDS)).isTrue();
      sender.join();
    }

    loop.stop();
  }

  @Test
  void aStopComesBehindWhatItsCallerPosted() throws Exception {
    HostLoop one = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    HostLoop other = HostLoop.selecting("loop-1", Meter.NONE, HostLoopTest::unexpected);
    var ran = new CompletableFuture<Boolean>();

    one.post(
        () -> {
          other.post(() -> ran.complete(true));
          other.stop();
        });

    assertThat(ran.get(60, TimeUnit.SECONDS)).isTrue();
    one.stop();
  }

  private static void unexpected(Loop loop, Throwable cause) {
    cause.printStackTrace();
  }

  @Test
  void messagesOfManyThreadsAllRunEachSendersInOrder() throws Exception {
    HostLoop loop = HostLoop.selecting("loop-0", Meter.NONE, HostLoopTest::unexpected);
    int senders = 4;
    int each = 20_000;
    var next = new int[senders];
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < senders; i++) {
      int sender = i;
      threads.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    for (int n = 0; n < each; n++) {
                      int number = n;
                      loop.post(
                          () -> {
                            if (next[sender] == number) {
                              next[sender]++;
                            }
                          });
                    }
                  }));
    }
    for (Thread thread : threads) {
      thread.join();
    }

    loop.stop();

    assertThat(next).containsOnly(each);
  }

  @Test
  void anIdleLoopUsesNoCpu() throws Exception {
    var ids = new CompletableFuture<Long>();
    HostLoop loop = HostLoop.selecting("idle", Meter.NONE, HostLoopTest::unexpected);
    loop.post(() -> loop.after(3_600_000, () -> {}));
    loop.post(() -> ids.complete(Thread.currentThread().threadId()));
    long id = ids.get(60, TimeUnit.SECONDS);
    var other = HostLoop.selecting("clock", Meter.NONE, HostLoopTest::unexpected);
    var over = new CompletableFuture<Boolean>();
    long cpu = ManagementFactory.getThreadMXBean().getThreadCpuTime(id);

    other.post(() -> other.after(300, () -> over.complete(true)));
    over.get(60, TimeUnit.SECONDS);

    assertThat(ManagementFactory.getThreadMXBean().getThreadCpuTime(id) - cpu)
        .isLessThan(10_000_000);
    loop.stop();
    other.stop();
  }
}
