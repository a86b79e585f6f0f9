package barnabas.quorum;

import java.io.IOException;

/// The reason why a node must stop, or cannot start. Code decides by the kind; the message is for
/// the operator.
public final class NodeFailure extends IOException {
  private static final long serialVersionUID = 1L;

  /// The kinds of failure, each of which ends the process differently.
  public enum Kind {
    /// A disk failed, data is damaged, or another fault occurred that a restart may overcome.
    FAULT,
    /// The node's data needs a role that `process.roles` lacks. A restart does not help.
    ROLE_MISSING,
    /// The cluster was recovered from a lost quorum without this node. A restart does not help.
    FENCED,
    /// An operator removed the broker from the cluster. This is not an error.
    UNREGISTERED
  }

  private final Kind kind;

  public NodeFailure(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /// A failure of the kind [Kind#FAULT].
  public static NodeFailure fault(String message) {
    return new NodeFailure(Kind.FAULT, message);
  }

  public Kind kind() {
    return kind;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
