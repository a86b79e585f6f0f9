package barnabas.security.tls;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Where the handshakes of one listener are computed, or those that one network dials. A crowd in
/// one pool does not hold up another, such as the controller's.
///
/// @param threads at most half as many as there are cores, and none while there is nothing to do.
///   Their queue has one task at most for each handshake that was given a place
record HandshakePool(Places places, Executor threads) {
  static final int PLACES = 128;
  private static final long IDLE_SECONDS = 2;

  static HandshakePool named(String name) {
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    var factory = Thread.ofPlatform().daemon().name("tls " + name + "-", 0).factory();
    var threads =
        new ThreadPoolExecutor(
            count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    threads.allowCoreThreadTimeOut(true);
    return new HandshakePool(new Places(PLACES), threads);
  }
}
