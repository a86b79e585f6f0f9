/// Copies topics with their offsets, groups and settings into a cluster: the command `import`, and
/// the parts that `backup` and `restore` share with it. Start with [ImportRun].
@NullMarked
package barnabas.tools.transfer;

import org.jspecify.annotations.NullMarked;
