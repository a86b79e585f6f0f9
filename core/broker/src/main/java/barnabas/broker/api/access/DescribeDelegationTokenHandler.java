package barnabas.broker.api.access;

import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.DESCRIBE_TOKENS;

import barnabas.auth.DelegationToken;
import barnabas.auth.Principal;
import barnabas.auth.TokenKey;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.Authorizer;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeDelegationTokenRequest;
import barnabas.wire.DescribeDelegationTokenResponse;
import barnabas.wire.DescribeDelegationTokenResponse.DescribedDelegationToken;
import barnabas.wire.DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// DescribeDelegationToken, key 41, versions 1 to 3: lists delegation tokens with their secrets
/// (KIP-48).
///
/// - 2 is flexible.
/// - 3 names each token's requester (KIP-373).
record DescribeDelegationTokenHandler(TokenRequests tokens) implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request = DescribeDelegationTokenRequest.read(context.body(), context.version());
    TokenKey key = tokens.admit(context);
    if (key == null) {
      return;
    }
    List<DelegationToken> visible =
        tokens
            .stored()
            .all()
            .filter(wanted(request))
            .filter(token -> maySee(context, token))
            .toList();
    if (!tokens.parts().refusedAsTooLong(context, visible.size())) {
      // Each token takes some microseconds of hashing.
      context
          .session()
          .authenticationContext()
          .work()
          .run(
              tokens.parts().controller().loop(),
              () ->
                  visible.stream().filter(key::issued).map(token -> described(token, key)).toList(),
              all ->
                  context.step(
                      () ->
                          context.answer(DescribeDelegationTokenResponse.DEFAULT.withTokens(all))));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeDelegationTokenResponse.DEFAULT.withErrorCode(error.code());
  }

  private static Predicate<DelegationToken> wanted(DescribeDelegationTokenRequest request) {
    var owners = request.owners();
    if (owners == null) {
      return _ -> true;
    }
    // Strings are comparable, so lookups stay fast when a client sends names with the same hash.
    Set<String> named = new HashSet<>();
    owners.forEach(
        each -> named.add(new Principal(each.principalType(), each.principalName()).toString()));
    Predicate<Principal> isNamed = principal -> named.contains(principal.toString());
    return token ->
        isNamed.test(token.owner())
            || isNamed.test(token.requester())
            || token.renewers().stream().anyMatch(isNamed);
  }

  /// A described token includes its HMAC, which authenticates as the owner.
  private static boolean maySee(RequestContext context, DelegationToken token) {
    Authorizer acls = context.authorizer();
    return token.involves(context.session().principal())
        || acls.allowsExplicitly(context, DESCRIBE_TOKENS, Resource.user(token.owner().toString()))
        || acls.allowsExplicitly(context, DESCRIBE, Resource.delegationToken(token.id()));
  }

  private static DescribedDelegationToken described(DelegationToken token, TokenKey key) {
    return new DescribedDelegationToken(
        token.owner().type(),
        token.owner().name(),
        token.requester().type(),
        token.requester().name(),
        token.issueMs(),
        token.expiryMs(),
        token.maxMs(),
        token.id(),
        ByteBuffer.wrap(key.hmac(token.id())),
        token.renewers().stream()
            .map(each -> new DescribedDelegationTokenRenewer(each.type(), each.name()))
            .toList());
  }
}
