package barnabas.chaos.fault;

import barnabas.chaos.process.BrokerProcess;
import barnabas.chaos.process.HistoryRecorder;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Statistics;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/// A single broker as the target of faults. It sends SIGKILL (while the broker serves, starts or is
/// paused), SIGTERM and SIGSTOP at random moments, and restarts the broker. Owned by the running
/// test scenario.
public record SingleBroker(
    BrokerProcess broker, HistoryRecorder witness, Statistics figures, SplittableRandom random)
    implements Target {
  public static final String KILLS = "kills";
  static final String KILLS_IN_START = "kills during startup";
  static final String STARTS = "starts";
  static final String TO_ANSWER = "from launch to the first response";
  static final String TO_ACKNOWLEDGE = "from the kill to the next acknowledged batch";

  private static final long START_TIMEOUT_MS = 60_000;
  private static final long ACKNOWLEDGE_TIMEOUT_MS = 60_000;
  private static final long START_GUESS_MS = 400;

  @Override
  public void play(List<WeightedFault> faults, long untilNanos, int restMs)
      throws IOException, InterruptedException {

    while (System.nanoTime() < untilNanos && witness.violation() == null) {
      Pause.ms(random.nextInt(10) == 0 ? 0 : random.nextInt(2 * restMs));
      broker.requireAlive();
      WeightedFault.pick(faults, random).action().strike();
    }
  }

  @Override
  public void killAndStart() throws IOException, InterruptedException {
    long begunNanos = System.nanoTime();
    killQuietly();
    awaitAcknowledged(TO_ACKNOWLEDGE, begunNanos);
  }

  /// Kills it, a third of the times also while it starts, and lets it start.
  @Override
  public void killQuietly() throws IOException, InterruptedException {
    kill();
    while (random.nextInt(100) < 35) {
      launch();
      Pause.ms(random.nextLong(2 * figures.median(TO_ANSWER, START_GUESS_MS)));
      broker.requireAlive();
      figures.count(KILLS_IN_START);
      kill();
    }
    serve();
  }

  public void kill() throws InterruptedException {
    say("SIGKILL");
    figures.count(KILLS);
    broker.node().kill();
  }

  @Override
  public void stopAndStart() throws IOException, InterruptedException {
    stop();
    serve();
  }

  public void stop() throws InterruptedException {
    say("SIGTERM");
    figures.count("clean stops");
    figures.count("clean stops that ended with " + broker.stop());
  }

  void pause() throws IOException, InterruptedException {
    int ms = random.nextInt(4) == 0 ? random.nextInt(12_000) : random.nextInt(1_500);
    say("SIGSTOP for " + ms + " ms");
    figures.count("pauses");
    broker.node().pause();
    Pause.ms(ms);
    if (random.nextInt(3) == 0) {
      figures.count("kills while the broker was paused");
      killAndStart();
    } else {
      broker.node().resume();
    }
  }

  private void launch() throws IOException {
    say("start");
    figures.count(STARTS);
    broker.startAgain();
  }

  /// Starts the broker on a disk that may be full or corrupt.
  ///
  /// @return true if it serves, false if it refused to start with a one-line message
  public boolean serveOrRefuse() throws IOException, InterruptedException {
    launch();
    long ms = broker.awaitServing(START_TIMEOUT_MS);
    if (ms >= 0) {
      say("serves after " + ms + " ms");
      return true;
    }
    String refusal = broker.refusal();
    if (refusal == null) {
      throw new Violation("a failed start prints one line", broker.node().output());
    }
    say("refuses to start: " + refusal);
    return false;
  }

  public void serve() throws IOException, InterruptedException {
    launch();
    awaitServing();
  }

  @Override
  public void awaitServing() throws InterruptedException {
    long ms = broker.awaitServing(START_TIMEOUT_MS);
    if (ms < 0) {
      throw new Violation("the broker restarts", "no response after " + START_TIMEOUT_MS + " ms");
    }
    say("serves after " + ms + " ms");
    figures.time(TO_ANSWER, ms);
  }

  /// Waits until a batch is acknowledged from now on.
  ///
  /// @param what the time that is measured, from `begunNanos` on
  void awaitAcknowledged(String what, long begunNanos) throws IOException, InterruptedException {
    long before = witness.batchesAcknowledged();
    long passedMs = 0;
    while (witness.batchesAcknowledged() == before && witness.violation() == null) {
      Pause.ms(5);
      broker.requireAlive();
      passedMs = (System.nanoTime() - begunNanos) / 1_000_000;
      if (passedMs > ACKNOWLEDGE_TIMEOUT_MS) {
        throw new Violation(
            "the broker serves again", "nothing acknowledged for " + passedMs + " ms");
      }
    }
    figures.time(what, passedMs);
  }

  private void say(String message) {
    witness.logFault(message);
  }
}
