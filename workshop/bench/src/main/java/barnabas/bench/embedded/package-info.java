/// Measures how long a unit test waits for a broker inside its own JVM. Start with [TestStart].
@org.jspecify.annotations.NullMarked
package barnabas.bench.embedded;
