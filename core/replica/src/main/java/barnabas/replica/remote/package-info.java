/// A tiered partition's objects and manifests in the object store, which is what *remote* means
/// here. `docs/format/tiered-storage.md` gives the bytes. Methods that take a store wait for the
/// network, so they run in store tasks, never on a loop. `barnabas.replica.tier` schedules those
/// tasks.
///
/// Start with [RemoteLog], which reads one manifest, and [ManifestDraft], which builds the next. A
/// [RemoteObject] holds the batches of an offset range and a footer that indexes them;
/// [ObjectContent] produces those bytes. A *manifest* lists a partition's objects, directly or
/// through *pages*. The cluster's metadata has a *pointer* to the committed manifest.
///
/// A store may carry out a request long after reporting its failure. So no object is ever changed,
/// no [ObjectName] is used twice, and each name includes the number of the first manifest that may
/// list the object:
///
/// ```
/// pointer --> manifest 8 --> data 6, data 7, data 8   live
///                            another data 8           a failed upload: may be deleted
///                            data 9                   may still be committed: stays
/// ```
///
/// [RemoteRetention] selects the objects that have expired, [RemoteCompaction] rewrites objects
/// without superseded records (ADR 37), and [RemoteSearch] finds a record by its timestamp.
///
/// - A draft deletes nothing, so a failed or repeated change cannot harm the committed manifest.
/// - [RemoteSweep] deletes an object only if it is missing from a committed manifest whose number
///   is at least the object's number. No later manifest can list such an object, so even a deposed
///   leader deletes safely.
/// - A clone of the cluster would write different manifests with the same numbers. So only one
///   cluster owns a store, and proves its ownership with [OwnerTokens] (ADR 43).
/// - Manifests, pages, footers and batches have checksums. A mismatch is a [DamagedObject], and is
///   never served.
@org.jspecify.annotations.NullMarked
package barnabas.replica.remote;
