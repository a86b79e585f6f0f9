package barnabas.schemas.server;

import barnabas.broker.Node;

/// What the broker's process gives the web console.
///
/// @param release the name of the running release
public record ConsoleSettings(Node node, boolean readOnly, String release) {}
