/// Runs an endpoint on the JDK's server, which loads quickly enough for the broker's start.
///
/// Start with [JdkServer].
@org.jspecify.annotations.NullMarked
package barnabas.http.jdk;
