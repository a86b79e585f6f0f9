/// Runs the compiled test classes of all modules from one queue, the longest first.
///
/// Maven starts a module's tests only after the tests of its dependencies, which leaves cores idle.
/// Here each [barnabas.queue.Job] is one class, and several threads, called *lanes*, each take the
/// next job when they are free.
///
/// Start with [barnabas.queue.Main], which `workshop/tests.sh` calls. [barnabas.queue.Schedule]
/// decides the order, and [barnabas.queue.Worker] is the JVM that runs a module's classes. That
/// JVM's options come from the module's POM ([barnabas.queue.TestModule]), so a test runs in the
/// same way here as under Maven or in an IDE.
@org.jspecify.annotations.NullMarked
package barnabas.queue;
