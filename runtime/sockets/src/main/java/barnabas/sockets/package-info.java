/// Loops on threads of their own, with timers, messages and TCP: what a broker and a client alike
/// need of the real world.
@org.jspecify.annotations.NullMarked
package barnabas.sockets;
