package barnabas.metadata.image;

import barnabas.quorum.NodeFailure;

/// Receives the changes of the cluster's metadata, and fatal failures. Called on the quorum's loop.
public interface ClusterListener {
  /// The image changed. The first call gives all of it; it may be an old one, see
  /// `Metadata.upToDate`.
  void changed(ClusterDelta delta);

  /// A bug was met and cost no more than the command that met it.
  void bug(RuntimeException bug);

  /// This node can't go on and has to stop: its metadata can't be stored or read, or it is no
  /// longer the registered broker of its id. Called once at most.
  void failed(NodeFailure reason);
}
