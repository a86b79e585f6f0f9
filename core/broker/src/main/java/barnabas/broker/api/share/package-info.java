/// The handlers of the APIs for share groups (KIP-932).
///
/// Start with [ShareApis]; [ShareFetch] is the path of a record.
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.share;
