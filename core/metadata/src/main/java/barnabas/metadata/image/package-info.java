/// The cluster's metadata as an immutable value, and the code that applies metadata records to
/// produce the next value.
///
/// Start with [ClusterImage].
@org.jspecify.annotations.NullMarked
package barnabas.metadata.image;
