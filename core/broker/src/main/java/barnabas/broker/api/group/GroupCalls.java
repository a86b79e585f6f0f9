package barnabas.broker.api.group;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.CoordinatorCheck;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.coordinator.GroupCoordinator;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/// Routes the requests of one loop's handlers to group coordinators on any loop, and the results
/// back. Owned by the handlers' loop.
public final class GroupCalls {
  private final ApiContext apis;
  private final CoordinatorCheck check;

  public GroupCalls(ApiContext apis) {
    this.apis = apis;
    this.check = new CoordinatorCheck(apis);
  }

  /// Asks the coordinator of a group.
  ///
  /// @param context the request that asks
  /// @param question runs on the coordinator's loop
  /// @param refused makes the answer if this broker does not coordinate the group
  /// @param answer called once, on this loop
  public <A> void ask(
      RequestContext context,
      String groupId,
      BiConsumer<GroupCoordinator, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    boolean mayTakeLong = context.key() == ApiKey.JOIN_GROUP || context.key() == ApiKey.SYNC_GROUP;
    apis.groups()
        .<A>ask(
            groupId,
            (coordinator, answered) -> {
              question.accept(coordinator, answered);
              if (mayTakeLong) {
                apis.shard().loop().post(context::releaseBytes);
              }
            },
            refused,
            given -> context.step(() -> check.pass(context, groupId, given, refused, answer)));
  }

  /// Asks the coordinators of several groups, each group once.
  ///
  /// @param operation the permission that the client needs on each group
  /// @param question runs on the coordinator's loop
  /// @param refused builds the result for a group that is denied, or not coordinated here
  /// @param done receives the results in the order of the groups
  public <A> void askEach(
      RequestContext context,
      Operation operation,
      List<String> groupIds,
      CoordinatorCall<A> question,
      BiFunction<String, ErrorCode, A> refused,
      Consumer<List<A>> done) {
    ResultCollector.<String, A>all(
        List.copyOf(new LinkedHashSet<>(groupIds)),
        (groupId, answer) -> {
          if (!context.allows(operation, Resource.group(groupId))) {
            answer.accept(refused.apply(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED));
            return;
          }
          this.<A>ask(
              context,
              groupId,
              (coordinator, answered) -> question.put(coordinator, groupId, answered),
              error -> refused.apply(groupId, error),
              answer);
        },
        done);
  }

  /// A call to a group's coordinator.
  public interface CoordinatorCall<A> {
    void put(GroupCoordinator coordinator, String groupId, Consumer<A> answer);
  }
}
