/// Parsing of settings and JAAS options for the other security packages. Start with [Options].
@org.jspecify.annotations.NullMarked
package barnabas.security.options;
