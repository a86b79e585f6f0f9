package barnabas.metadata.image;

import barnabas.quorum.NodeFailure;

/// Receives the changes of the cluster's metadata, and fatal failures. Called on the quorum's loop.
public interface ClusterListener {
  /// The image changed. The first call gives all of it; it may be an old one, see
  /// `Metadata.upToDate`.
  void changed(ClusterDelta delta);

  /// An unexpected exception occurred, and failed only the command that caused it.
  void bug(RuntimeException bug);

  /// This node must stop: its metadata cannot be stored or read, or it is no longer the registered
  /// broker of its id. Called at most once.
  void failed(NodeFailure reason);
}
