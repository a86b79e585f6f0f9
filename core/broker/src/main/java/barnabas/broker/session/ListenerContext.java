package barnabas.broker.session;

import barnabas.auth.ListenerSecurity;
import barnabas.broker.counters.RequestCounts;
import barnabas.world.Loop;
import org.jspecify.annotations.Nullable;

/// The state shared by a listener's client connections on one loop. Owned by its loop.
///
/// @param listener the listener's name, such as `PLAINTEXT`
/// @param loops null if the listener has only this loop
public record ListenerContext(
    Loop loop,
    String listener,
    ListenerSecurity security,
    AuthenticationContext authenticationContext,
    SessionLimits limits,
    BufferPool pool,
    WriterPool writers,
    RequestDispatcher requests,
    Authorizer authorizer,
    RefusalLog refusals,
    Throttle throttle,
    RequestCounts counts,
    OpenSessions sessions,
    @Nullable ListenerLoops loops) {}
