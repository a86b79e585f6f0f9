/// An embedded broker for unit tests.
///
/// Start with [barnabas.testkit.Barnabas]: the same node that runs as a server, with its own port
/// and, unless a folder is requested, an in-memory disk. In memory everything runs on one thread,
/// so the effects of a test's action are complete when it returns.
/// [barnabas.testkit.BarnabasExtension] provides it to JUnit tests.
///
/// A test can advance the broker's clock ([barnabas.testkit.Barnabas#advance]), inject faults into
/// requests ([barnabas.testkit.Barnabas#on]) and delete all topics and groups
/// ([barnabas.testkit.Barnabas#clear]). These methods run on the test's threads; classes that the
/// loops also use say so.
@org.jspecify.annotations.NullMarked
package barnabas.testkit;
