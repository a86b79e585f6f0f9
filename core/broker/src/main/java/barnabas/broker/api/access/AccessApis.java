package barnabas.broker.api.access;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.shard.CatchUp;
import barnabas.wire.ApiKey;
import org.jspecify.annotations.Nullable;

/// Registers the handlers of the APIs for authentication, delegation tokens and ACLs.
public final class AccessApis {
  private AccessApis() {}

  /// Registers the handlers that are the same on broker and controller listeners.
  ///
  /// @param catchUp null on a controller listener
  public static void registerOnBoth(
      Handlers handlers, AdminContext parts, @Nullable CatchUp catchUp) {
    handlers.add(ApiKey.SASL_HANDSHAKE, new SaslHandshakeHandler(catchUp));
    handlers.add(ApiKey.SASL_AUTHENTICATE, new SaslAuthenticateHandler());
    handlers.addAfterCatchUp(
        ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS, new DescribeUserScramCredentialsHandler(parts));
    handlers.add(
        ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
        new AlterUserScramCredentialsHandler(parts.controller()));
    handlers.addAfterCatchUp(ApiKey.EXPORT_CREDENTIALS, new ExportCredentialsHandler(parts));
    handlers.add(ApiKey.IMPORT_CREDENTIALS, new ImportCredentialsHandler(parts.controller()));
    handlers.addAfterCatchUp(ApiKey.DESCRIBE_ACLS, new DescribeAclsHandler(parts));
    handlers.add(ApiKey.CREATE_ACLS, new CreateAclsHandler(parts));
    handlers.add(ApiKey.DELETE_ACLS, new DeleteAclsHandler(parts));
    var tokens = new TokenRequests(parts);
    handlers.add(ApiKey.CREATE_DELEGATION_TOKEN, new CreateDelegationTokenHandler(tokens));
    handlers.addAfterCatchUp(
        ApiKey.RENEW_DELEGATION_TOKEN, new RenewDelegationTokenHandler(tokens));
    handlers.addAfterCatchUp(
        ApiKey.EXPIRE_DELEGATION_TOKEN, new ExpireDelegationTokenHandler(tokens));
    handlers.addAfterCatchUp(
        ApiKey.DESCRIBE_DELEGATION_TOKEN, new DescribeDelegationTokenHandler(tokens));
  }
}
