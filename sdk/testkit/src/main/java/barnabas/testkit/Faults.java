package barnabas.testkit;

import barnabas.broker.session.Interception;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.RequestDispatcher;
import barnabas.testkit.Fault.Action;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The injected faults of a broker or cluster. Shared by its loops, which check them for each
/// request, and the test's threads.
final class Faults implements Interception {
  private static final String WORDS = "a fault injected by the test";

  private final List<Fault> faults = new CopyOnWriteArrayList<>();
  private final TestClock clock;

  Faults(TestClock clock) {
    this.clock = clock;
  }

  Fault add(Fault.Selector which, Action action) {
    Fault fault = new Fault(this, which, action);
    faults.add(fault);
    return fault;
  }

  void remove(Fault fault) {
    faults.remove(fault);
  }

  void clear() {
    faults.clear();
  }

  @Override
  public RequestDispatcher before(Loop loop, RequestDispatcher handlers) {
    return handlers.interceptedBy(request -> intercept(request, loop, handlers));
  }

  /// Runs on the request's loop. Every fault counts each request, and the first that is due is
  /// applied.
  private void intercept(RequestContext request, Loop loop, RequestDispatcher handlers) {
    Action chosen = null;
    for (Fault fault : faults) {
      Action action = fault.at(request);
      chosen = chosen == null ? action : chosen;
    }
    if (chosen == null) {
      handlers.handle(request);
    } else {
      happen(chosen, request, loop, handlers);
    }
  }

  /// Kept off the path of normal requests: linking a switch over types takes a cold JVM 20 ms.
  private void happen(
      Action action, RequestContext request, Loop loop, RequestDispatcher handlers) {
    switch (action) {
      case Fault.Delay(long ms) -> loop.after(ms, () -> handlers.handle(request));
      case Fault.Advance(long nanos) -> {
        clock.advance(nanos);
        loop.after(1, () -> handlers.handle(request));
      }
      case Fault.Answer(ErrorCode error) -> handlers.refuse(request, error, WORDS);
      case Fault.Disconnect _ -> request.close(WORDS);
      case Fault.LoseAnswer _ -> {
        handlers.handle(request);
        request.session().close(WORDS);
      }
    }
  }
}
