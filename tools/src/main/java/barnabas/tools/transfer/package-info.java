/// The command `import`, and what all commands that copy share: options, connections and advice.
/// Start with [ImportCommand].
@NullMarked
package barnabas.tools.transfer;

import org.jspecify.annotations.NullMarked;
