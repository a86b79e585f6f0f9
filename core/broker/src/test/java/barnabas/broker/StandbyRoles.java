package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.wire.ErrorCode;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;

/// Changes the role of a single broker, and acts as its standby command.
record StandbyRoles(OneNode node) {
  static final StandbyState.Source SOURCE = new StandbyState.Source("other", "other:9092", "", "");

  void become(Role... roles) {
    for (Role role : roles) {
      node.submit(new SetStandbyState(state().next(role, "test", SOURCE).text(), 1, 0, false));
      assertThat(state().role()).isEqualTo(role);
    }
    node.world.runFor(10);
  }

  StandbyState state() {
    return StandbyState.of(node.image());
  }

  /// A connection of the command of the present epoch.
  Caller command() {
    return node.caller(state().clientId());
  }

  /// The first error of a request, or NONE.
  static ErrorCode error(Caller caller, RequestMessage request, int version) {
    return ErrorCode.firstIn(caller.call(request, version, ResponseMessage.class));
  }

  static ErrorCode error(Caller caller, RequestMessage request) {
    return error(caller, request, request.apiKey().highestVersion());
  }
}
