package barnabas.broker.api.access;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.wire.ErrorCode;
import barnabas.wire.ExpireDelegationTokenRequest;
import barnabas.wire.ExpireDelegationTokenResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// ExpireDelegationToken, key 40, versions 1 to 2: removes a delegation token, or sets when it
/// expires (KIP-48).
///
/// - 2 is flexible.
record ExpireDelegationTokenHandler(TokenRequests tokens) implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request = ExpireDelegationTokenRequest.read(context.body(), context.version());
    tokens.setExpiry(
        context,
        "expire",
        request.hmac(),
        request.expiryTimePeriodMs(),
        ExpireDelegationTokenResponse.DEFAULT::withExpiryTimestampMs);
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ExpireDelegationTokenResponse.DEFAULT
        .withErrorCode(error.code())
        .withExpiryTimestampMs(-1);
  }
}
