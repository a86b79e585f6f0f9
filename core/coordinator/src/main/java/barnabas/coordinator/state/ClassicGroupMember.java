package barnabas.coordinator.state;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The stored state of a classic member in one generation. Readers duplicate the buffers, whose
/// positions never change.
///
/// @param id the member id, chosen by the coordinator
/// @param instanceId the `group.instance.id` of a static member (KIP-345)
/// @param subscription its metadata for the selected protocol
/// @param assignment its assignment from the leader; empty until then
public record ClassicGroupMember(
    String id,
    @Nullable String instanceId,
    String clientId,
    String clientHost,
    int rebalanceTimeoutMs,
    int sessionTimeoutMs,
    ByteBuffer subscription,
    ByteBuffer assignment) {

  public ClassicGroupMember withAssignment(ByteBuffer assigned) {
    return new ClassicGroupMember(
        id,
        instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        subscription,
        assigned);
  }
}
