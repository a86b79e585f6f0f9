package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.ErrorCode;

/// Captures the result of an asynchronous call. A second result is a bug.
final class Answer<T> implements Reply<T> {
  T value;
  String failure;
  private int answers;

  boolean settled() {
    return answers > 0;
  }

  /// The value of a call that must have succeeded.
  T requireValue() {
    assertThat(failure).isNull();
    return value;
  }

  @Override
  public void answered(T response) {
    count();
    value = response;
  }

  @Override
  public void failed(ErrorCode code, String message) {
    count();
    failure = code + ": " + message;
  }

  private void count() {
    answers++;
    if (answers > 1) {
      throw new IllegalStateException("answered twice");
    }
  }
}
