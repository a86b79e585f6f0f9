package barnabas.broker.api.access;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.AclFilter;
import barnabas.metadata.acl.Operation;
import barnabas.wire.DescribeAclsRequest;
import barnabas.wire.DescribeAclsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.List;

/// DescribeAcls, key 29, versions 1 to 3: lists ACLs (KIP-140).
///
/// - 2 is flexible.
/// - 3 adds users as resources.
///
/// Without `authorizer.class.name`, the three APIs for ACLs answer SECURITY_DISABLED.
record DescribeAclsHandler(AdminContext parts) implements Handler {

  @Override
  public void handle(RequestContext context) {
    DescribeAclsRequest request = DescribeAclsRequest.read(context.body(), context.version());
    if (Authorizations.refusedAcls(context, Operation.DESCRIBE)) {
      return;
    }
    AclFilter filter;
    try {
      filter = filter(request);
    } catch (IllegalArgumentException unknownCode) {
      context.fail(ErrorCode.INVALID_REQUEST, String.valueOf(unknownCode.getMessage()));
      return;
    }
    parts.list(
        context,
        parts.image().acls().all().size(),
        image -> image.acls().matching(filter),
        List::size,
        acls -> DescribeAclsResponse.DEFAULT.withResources(new DescribedAcls(acls)));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeAclsResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }

  private static AclFilter filter(DescribeAclsRequest asked) {
    return AclFilter.of(
        asked.resourceTypeFilter(),
        asked.resourceNameFilter(),
        asked.patternTypeFilter(),
        asked.principalFilter(),
        asked.hostFilter(),
        asked.operation(),
        asked.permissionType());
  }
}
