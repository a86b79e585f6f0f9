/// The process of a broker: files, configuration, main.
@org.jspecify.annotations.NullMarked
package barnabas.host;
