package barnabas.broker.api.access;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.RenewDelegationTokenRequest;
import barnabas.wire.RenewDelegationTokenResponse;
import barnabas.wire.ResponseMessage;

/// RenewDelegationToken, key 39, versions 1 to 2: extends the life of a delegation token (KIP-48).
///
/// - 2 is flexible.
record RenewDelegationTokenHandler(TokenRequests tokens) implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request = RenewDelegationTokenRequest.read(context.body(), context.version());
    tokens.setExpiry(
        context,
        "renew",
        request.hmac(),
        tokens.renewalMs(request.renewPeriodMs()),
        RenewDelegationTokenResponse.DEFAULT::withExpiryTimestampMs);
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return RenewDelegationTokenResponse.DEFAULT
        .withErrorCode(error.code())
        .withExpiryTimestampMs(-1);
  }
}
