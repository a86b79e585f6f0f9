package barnabas.broker.api.access;

import barnabas.auth.Bytes;
import barnabas.auth.Scram;
import barnabas.auth.ScramCredential;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.AlterUsers;
import barnabas.metadata.config.Verdict;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCredentialsRequest;
import barnabas.wire.ImportCredentialsResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;

/// ImportCredentials, key 1707, version 0: sets SCRAM credentials in their stored form, for a
/// restore (not in Apache Kafka).
record ImportCredentialsHandler(ControllerClient controller) implements Handler {
  private static final int TIMEOUT_MS = 30_000;
  private static final int CREDENTIALS_MAX = 10_000;

  @Override
  public void handle(RequestContext context) {
    var request = ImportCredentialsRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.ALTER, Resource.CLUSTER)) {
      return;
    }
    if (request.credentials().size() > CREDENTIALS_MAX) {
      context.fail(
          ErrorCode.POLICY_VIOLATION,
          "A request sets at most " + CREDENTIALS_MAX + " credentials.");
      return;
    }
    List<AlterUsers.Change> changes = new ArrayList<>();
    for (ImportCredentialsRequest.ImportedCredential each : request.credentials()) {
      Scram scram = Scram.of(each.mechanism());
      if (scram == null
          || each.storedKey().remaining() != scram.keyBytes()
          || each.serverKey().remaining() != scram.keyBytes()) {
        context.fail(
            ErrorCode.UNACCEPTABLE_CREDENTIAL, "A credential has a wrong mechanism or length.");
        return;
      }
      var credential =
          new ScramCredential(
              scram,
              Bytes.copy(each.salt()),
              each.iterations(),
              Bytes.copy(each.storedKey()),
              Bytes.copy(each.serverKey()));
      changes.add(AlterUsers.Change.set(each.user(), credential));
    }
    controller.submit(
        context,
        new AlterUsers(changes, context.session().authenticationContext().drawSecret(), false),
        TIMEOUT_MS,
        answer -> {
          Verdict first =
              answer.users().values().stream()
                  .filter(Verdict::refused)
                  .findFirst()
                  .orElse(Verdict.NONE);
          context.answer(
              ImportCredentialsResponse.DEFAULT
                  .withErrorCode(first.code().code())
                  .withErrorMessage(first.message()));
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ImportCredentialsResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
