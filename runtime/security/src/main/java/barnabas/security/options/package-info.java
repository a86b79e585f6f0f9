/// How the other packages read text from settings and JAAS options.
@org.jspecify.annotations.NullMarked
package barnabas.security.options;
