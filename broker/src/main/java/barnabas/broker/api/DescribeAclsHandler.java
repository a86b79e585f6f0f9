package barnabas.broker.api;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeAclsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// DescribeAcls, key 29, versions 1 to 3: lists ACLs (KIP-140).
///
/// - 2 is flexible.
/// - 3 knows users as resources.
///
/// There are no ACLs yet. The answer is that of an Apache Kafka without an authorizer, because
/// MirrorMaker asks every ten minutes and logs an error otherwise.
final class DescribeAclsHandler implements Handler {

  @Override
  public void handle(RequestContext context) {
    if (context.refusedWithout(DESCRIBE, Resource.CLUSTER)) {
      return;
    }
    context.answer(
        DescribeAclsResponse.DEFAULT
            .withErrorCode(ErrorCode.SECURITY_DISABLED.code())
            .withErrorMessage("No Authorizer is configured on the broker"));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeAclsResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
