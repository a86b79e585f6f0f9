/// Client connections: framing, authentication, backpressure, and responses in request order.
///
/// Start with [barnabas.broker.session.Session]. It turns received bytes into requests without
/// copying them, keeps a slot for each response, and stops reading when too much is in flight. It
/// does not interpret requests; [barnabas.broker.api] does. Everything here is owned by the
/// connection's loop.
///
/// A session consists of [FrameReader] (framing), [Admission] (throttling), [SessionTimeouts]
/// (timeouts), [InFlight] (response order) and [Login] (SASL). [SessionMove] moves a connection to
/// the loop of its partitions. The sessions of a listener share a [ListenerContext] and its
/// [Authorizer]. A handler sees a request as a [RequestContext], whose [RequestTimeline] feeds the
/// metrics. [LargeRequests] moves the work of large requests to a worker thread.
@org.jspecify.annotations.NullMarked
package barnabas.broker.session;
