/// The Kafka APIs: one handler class for each. A handler's comment gives its key, its versions, and
/// what each version changed.
///
/// Start with [ApiTable], which lists the packages of handlers; ApiVersions advertises exactly what
/// they register. Each loop has its own instance of a handler. It decodes the request, calls
/// partitions, coordinators or the controller, and responds. A call to another loop is one message
/// there and one back.
@org.jspecify.annotations.NullMarked
package barnabas.broker.api;
