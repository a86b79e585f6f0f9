/// The ports through which the core modules reach the outside: event loops, network, disk, worker
/// threads, random numbers and metrics. Start with [Loop], then [Disk] and [Network].
///
/// `sockets` and `host` implement them with threads, sockets and files; `sim` with one queue of
/// events generated from a seed. Core modules get clocks, sockets and files only from here, which
/// lets a whole cluster run deterministically in one thread.
///
/// Two rules hold for every port. A call that takes a [Loop] or is made on one completes on that
/// loop, either by a message or, if it would not block, before the call returns. And a completion
/// is delivered exactly once, unless the node dies first.
@org.jspecify.annotations.NullMarked
package barnabas.world;
