/// Copies the committed records of one topic into another, with new offsets, and moves the groups.
/// Start with `TopicCopy`.
@NullMarked
package barnabas.copy.topic;

import org.jspecify.annotations.NullMarked;
