package barnabas.broker.api.access;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Users;
import barnabas.wire.ErrorCode;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.ExportCredentialsResponse.ExportedCredential;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// ExportCredentials, key 1706, version 0: lists the stored SCRAM credentials, for a backup (not in
/// Apache Kafka).
///
/// It needs the permission to set any user's password.
record ExportCredentialsHandler(AdminContext parts) implements Handler {
  @Override
  public void handle(RequestContext context) {
    Users users = parts.image().users();
    if (context.refusedWithout(Operation.ALTER, Resource.CLUSTER)
        || parts.refusedAsTooLong(context, users.credentials().size())) {
      return;
    }
    List<ExportedCredential> all = new ArrayList<>();
    users
        .credentials()
        .forEach(
            (key, credential) ->
                all.add(
                    new ExportedCredential(
                        key.user(),
                        key.scram().code(),
                        credential.iterations(),
                        ByteBuffer.wrap(credential.salt()),
                        ByteBuffer.wrap(credential.storedKey()),
                        ByteBuffer.wrap(credential.serverKey()))));
    context.answer(ExportCredentialsResponse.DEFAULT.withCredentials(all));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ExportCredentialsResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
