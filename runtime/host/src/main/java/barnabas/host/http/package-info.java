/// What the broker's HTTP endpoints have in common: one server, one login, one set of bounds.
@org.jspecify.annotations.NullMarked
package barnabas.host.http;
