package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.world.HeapBudget;

/// The web console's node and settings.
///
/// @param release the name of the running release
public record ConsoleSettings(Node node, HeapBudget heap, boolean readOnly, String release) {}
