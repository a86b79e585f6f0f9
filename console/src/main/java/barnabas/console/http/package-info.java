/// Routing, JSON binding and the OpenAPI description. Start with [ApiHandler].
@org.jspecify.annotations.NullMarked
package barnabas.console.http;
