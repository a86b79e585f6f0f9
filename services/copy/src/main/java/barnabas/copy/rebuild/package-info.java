/// Fills a cluster from the remote storage of a lost one (ADR 38), and changes the owner of a store
/// (ADR 43). Start with [RebuildPlan].
@NullMarked
package barnabas.copy.rebuild;

import org.jspecify.annotations.NullMarked;
