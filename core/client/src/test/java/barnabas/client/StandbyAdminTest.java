package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.StandbyState;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AlterStandbyRequest;
import barnabas.wire.AlterStandbyResponse;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import barnabas.wire.ListTransactionsResponse.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The transactional ids of a real broker that is a standby.
class StandbyAdminTest {
  private final SimWorld world = new SimWorld(1, SimTuning.CALM);
  private final SimNode client = world.node("client");

  @Test
  void manyCommitsReachTheirCoordinatorsAndAreAllForgotten() {
    var _ = new RealBroker(world);
    StandbyState state =
        StandbyState.NONE.next(StandbyState.Role.STANDBY, "test", StandbyState.NONE.source());
    var request = AlterStandbyRequest.DEFAULT.withState(state.text());
    Clients.<StandbyAdmin, AlterStandbyResponse>call(
            client, admin("other"), (admin, reply) -> admin.alter(request, reply))
        .requireValue();
    StandbyAdmin copier = admin(state.clientId());
    List<ImportedCommit> commits =
        IntStream.range(0, 6_000)
            .mapToObj(i -> new ImportedCommit("sink-" + i, i, (short) 0))
            .toList();

    Clients.<StandbyAdmin, Boolean>call(
            client, copier, (admin, reply) -> admin.importCommits(commits, reply))
        .requireValue();
    assertThat(ids(copier)).hasSize(6_000);

    Clients.call(client, copier, StandbyAdmin::forgetTransactions).requireValue();
    assertThat(ids(copier)).isEmpty();
  }

  private StandbyAdmin admin(String clientId) {
    return new StandbyAdmin(
        Clients.admin(
            client,
            Map.of("bootstrap.servers", RealBroker.ADDRESS.toString(), "client.id", clientId)));
  }

  private List<TransactionState> ids(StandbyAdmin copier) {
    return Clients.<Admin, List<TransactionState>>call(
            client,
            copier.admin(),
            (admin, reply) -> admin.transactions().list(List.of(), List.of(), reply))
        .requireValue();
  }
}
