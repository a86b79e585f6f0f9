/// The routes of the JSON API, in one class for each kind of resource. Start with [Api].
@org.jspecify.annotations.NullMarked
package barnabas.console.api;
