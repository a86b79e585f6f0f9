package barnabas.broker.api.access;

import barnabas.broker.api.common.BrokerLoggers;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource;
import barnabas.wire.AdoptTopicRequest;
import barnabas.wire.AlterClientQuotasRequest;
import barnabas.wire.AlterClientQuotasResponse;
import barnabas.wire.AlterConfigsRequest;
import barnabas.wire.AlterConfigsResponse;
import barnabas.wire.AlterShareGroupOffsetsRequest;
import barnabas.wire.AlterUserScramCredentialsRequest;
import barnabas.wire.AlterUserScramCredentialsResponse;
import barnabas.wire.CreateAclsRequest;
import barnabas.wire.CreateAclsResponse;
import barnabas.wire.CreatePartitionsRequest;
import barnabas.wire.CreatePartitionsResponse;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DeleteAclsRequest;
import barnabas.wire.DeleteAclsResponse;
import barnabas.wire.DeleteGroupsResponse;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.DeleteShareGroupOffsetsRequest;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCredentialsRequest;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.OffsetDeleteRequest;
import barnabas.wire.OffsetDeleteResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TakeOverStoresRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Describes an admin request for the audit log, as one action for each item that is authorized
/// separately. Secrets are left out.
///
/// @param actions receives each action with its outcome
record AdminActions(ConfigCatalogue catalogue, BiConsumer<String, ErrorCode> actions) {

  void describe(RequestMessage request, ResponseMessage response) {
    switch (request.apiKey()) {
      case CREATE_TOPICS ->
          createTopics((CreateTopicsRequest) request, (CreateTopicsResponse) response);
      case ADOPT_TOPIC ->
          actions.accept(
              "adopt topic " + ((AdoptTopicRequest) request).name(), ErrorCode.firstIn(response));
      case TAKE_OVER_STORES ->
          actions.accept(
              ((TakeOverStoresRequest) request).execute()
                  ? "take over the stores"
                  : "describe the stores' owner",
              ErrorCode.firstIn(response));
      case DELETE_TOPICS -> deleteTopics((DeleteTopicsResponse) response);
      case CREATE_PARTITIONS ->
          createPartitions((CreatePartitionsRequest) request, (CreatePartitionsResponse) response);
      case DELETE_RECORDS ->
          deleteRecords((DeleteRecordsRequest) request, (DeleteRecordsResponse) response);
      case ALTER_CONFIGS ->
          replaceConfigs((AlterConfigsRequest) request, (AlterConfigsResponse) response);
      case INCREMENTAL_ALTER_CONFIGS ->
          alterConfigs(
              (IncrementalAlterConfigsRequest) request, (IncrementalAlterConfigsResponse) response);
      case ALTER_CLIENT_QUOTAS ->
          alterQuotas((AlterClientQuotasRequest) request, (AlterClientQuotasResponse) response);
      case CREATE_ACLS -> createAcls((CreateAclsRequest) request, (CreateAclsResponse) response);
      case DELETE_ACLS -> deleteAcls((DeleteAclsRequest) request, (DeleteAclsResponse) response);
      case ALTER_USER_SCRAM_CREDENTIALS ->
          alterUsers(
              (AlterUserScramCredentialsRequest) request,
              (AlterUserScramCredentialsResponse) response);
      case IMPORT_CREDENTIALS ->
          importUsers((ImportCredentialsRequest) request, ErrorCode.firstIn(response));
      case DELETE_GROUPS -> deleteGroups((DeleteGroupsResponse) response);
      case OFFSET_DELETE ->
          deleteOffsets((OffsetDeleteRequest) request, (OffsetDeleteResponse) response);
      case ALTER_SHARE_GROUP_OFFSETS -> {
        var change = (AlterShareGroupOffsetsRequest) request;
        List<String> topics = change.topics().stream().map(each -> each.topicName()).toList();
        actions.accept(
            "reset share group " + change.groupId() + " in " + topics, ErrorCode.firstIn(response));
      }
      case DELETE_SHARE_GROUP_OFFSETS -> {
        var change = (DeleteShareGroupOffsetsRequest) request;
        List<String> topics = change.topics().stream().map(each -> each.topicName()).toList();
        actions.accept(
            "delete the state of share group " + change.groupId() + " in " + topics,
            ErrorCode.firstIn(response));
      }
      default -> actions.accept(plain(request), ErrorCode.firstIn(response));
    }
  }

  private void createTopics(CreateTopicsRequest request, CreateTopicsResponse response) {
    for (var topic : response.topics()) {
      audit(trial(request.validateOnly()) + "create topic " + topic.name(), topic.errorCode());
    }
  }

  private void deleteTopics(DeleteTopicsResponse response) {
    for (var topic : response.responses()) {
      audit(
          "delete topic " + (topic.name() == null ? topic.topicId() : topic.name()),
          topic.errorCode());
    }
  }

  private void createPartitions(
      CreatePartitionsRequest request, CreatePartitionsResponse response) {
    for (var topic : response.results()) {
      audit(
          trial(request.validateOnly()) + "add partitions to topic " + topic.name(),
          topic.errorCode());
    }
  }

  private void deleteRecords(DeleteRecordsRequest request, DeleteRecordsResponse response) {
    inPairs(
        request.topics(),
        response.topics(),
        (topic, results) ->
            inPairs(
                topic.partitions(),
                results.partitions(),
                (asked, result) ->
                    audit(
                        "delete records of %s-%s before offset %s"
                            .formatted(topic.name(), asked.partitionIndex(), asked.offset()),
                        result.errorCode())));
  }

  private void replaceConfigs(AlterConfigsRequest request, AlterConfigsResponse response) {
    inPairs(
        request.resources(),
        response.responses(),
        (asked, result) -> {
          List<String> configs =
              asked.configs().stream().map(each -> config(each.name(), each.value())).toList();
          audit(
              trial(request.validateOnly())
                  + "replace configs of "
                  + configured(asked.resourceType(), asked.resourceName())
                  + " "
                  + configs,
              result.errorCode());
        });
  }

  private void alterConfigs(
      IncrementalAlterConfigsRequest request, IncrementalAlterConfigsResponse response) {
    inPairs(
        request.resources(),
        response.responses(),
        (asked, result) -> {
          List<String> configs =
              asked.configs().stream()
                  .map(
                      each ->
                          AlterConfigs.ChangeKind.of(each.configOperation())
                              + " "
                              + config(each.name(), each.value()))
                  .toList();
          audit(
              trial(request.validateOnly())
                  + "alter configs of "
                  + configured(asked.resourceType(), asked.resourceName())
                  + " "
                  + configs,
              result.errorCode());
        });
  }

  private void alterQuotas(AlterClientQuotasRequest request, AlterClientQuotasResponse response) {
    inPairs(
        request.entries(),
        response.entries(),
        (asked, result) -> audit(trial(request.validateOnly()) + plain(asked), result.errorCode()));
  }

  private void createAcls(CreateAclsRequest request, CreateAclsResponse response) {
    inPairs(
        request.creations(),
        response.results(),
        (asked, result) ->
            audit(
                "create ACL "
                    + (result.errorCode() == 0 ? CreateAclsHandler.acl(asked) : plain(asked)),
                result.errorCode()));
  }

  private void deleteAcls(DeleteAclsRequest request, DeleteAclsResponse response) {
    inPairs(
        request.filters(),
        response.filterResults(),
        (asked, result) -> {
          if (result.matchingAcls().isEmpty()) {
            audit("delete ACLs by " + plain(asked), result.errorCode());
          }
          for (var acl : result.matchingAcls()) {
            audit("delete ACL " + DeleteAclsHandler.acl(acl), acl.errorCode());
          }
        });
  }

  private void alterUsers(
      AlterUserScramCredentialsRequest request, AlterUserScramCredentialsResponse response) {
    Set<String> set = new HashSet<>();
    request.upsertions().forEach(each -> set.add(each.name()));
    for (var user : response.results()) {
      audit(
          (set.contains(user.user()) ? "set" : "delete") + " a password of user " + user.user(),
          user.errorCode());
    }
  }

  private void importUsers(ImportCredentialsRequest request, ErrorCode outcome) {
    for (var each : request.credentials()) {
      actions.accept("restore a password of user " + each.user(), outcome);
    }
  }

  private void deleteGroups(DeleteGroupsResponse response) {
    for (var group : response.results()) {
      audit("delete group " + group.groupId(), group.errorCode());
    }
  }

  private void deleteOffsets(OffsetDeleteRequest request, OffsetDeleteResponse response) {
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        audit(
            "delete the offset of group %s for %s-%s"
                .formatted(request.groupId(), topic.name(), each.partitionIndex()),
            each.errorCode());
      }
    }
  }

  /// The value of an unknown key may be a password under a misspelled name.
  private String config(String name, @Nullable String value) {
    ConfigKey ofTopics = catalogue.topic(name);
    ConfigKey key = ofTopics == null ? catalogue.broker(name) : ofTopics;
    return key == null || key.sensitive() || value == null ? name : name + "=" + value;
  }

  private static String configured(byte type, String name) {
    ConfigResource.Kind kind = ConfigResource.Kind.of(type);
    return (type == BrokerLoggers.TYPE ? "BROKER_LOGGER" : String.valueOf(kind)) + ":" + name;
  }

  private static String trial(boolean validateOnly) {
    return validateOnly ? "only validate: " : "";
  }

  private static String plain(Object message) {
    return message.toString().replace(", unknownTags=[]", "");
  }

  private void audit(String action, short errorCode) {
    actions.accept(action, ErrorCode.of(errorCode));
  }

  /// For responses whose items are in request order.
  private static <Q, A> void inPairs(List<Q> asked, List<A> answers, BiConsumer<Q, A> task) {
    for (int i = 0; i < answers.size(); i++) {
      task.accept(asked.get(i), answers.get(i));
    }
  }
}
