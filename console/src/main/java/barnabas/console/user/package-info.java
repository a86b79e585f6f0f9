/// The console's users: their logins, and the Kafka clients that act for them. Start with [User].
@org.jspecify.annotations.NullMarked
package barnabas.console.user;
