/// The `ObjectStore` port on a folder, and the loader of its adapter for S3.
///
/// Start with [ObjectStores].
@org.jspecify.annotations.NullMarked
package barnabas.objects;
