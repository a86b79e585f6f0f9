package barnabas.broker.session;

import barnabas.auth.Principal;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a session hands to its successor when its connection moves to another loop.
///
/// @param login null if the listener has no SASL
/// @param unread the received bytes that are not yet part of a started request
/// @param heardNanos when the last bytes arrived
/// @param firstLoop the loop that accepted the connection
/// @param windowMs the least time until the next move
record SessionState(
    Principal principal,
    Login.@Nullable State login,
    ByteBuffer unread,
    List<Attachment> attachments,
    long heardNanos,
    Redirects redirects,
    int firstLoop,
    long windowMs) {}
