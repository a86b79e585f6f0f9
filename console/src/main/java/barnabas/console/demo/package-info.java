/// `./barnabas demo`: a temporary broker with sample traffic. Start with [Demo].
@org.jspecify.annotations.NullMarked
package barnabas.console.demo;
