/// Linux's system calls and process information, which only the broker process uses.
///
/// Start with [NativeFileOptimizations].
@org.jspecify.annotations.NullMarked
package barnabas.host.linux;
