/// Runs the compiled test classes of all modules from one queue, the longest first.
///
/// Maven starts a module's tests only after those of its dependencies, which leaves cores idle.
/// Here each [barnabas.queue.Job] is one class, and any free lane takes the next one.
///
/// Start with [barnabas.queue.Main], which `workshop/tests.sh` calls. [barnabas.queue.Schedule]
/// decides the order, and [barnabas.queue.Worker] is the JVM that runs a module's classes. Its
/// options come from the module's POM ([barnabas.queue.TestModule]), so a test runs in the same way
/// under Maven or in an IDE.
@org.jspecify.annotations.NullMarked
package barnabas.queue;
