package barnabas.schemas.server;

import barnabas.broker.Node;

/// The web console's node and settings.
///
/// @param release the name of the running release
public record ConsoleSettings(Node node, boolean readOnly, String release) {}
