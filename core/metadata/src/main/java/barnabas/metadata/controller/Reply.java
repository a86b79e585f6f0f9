package barnabas.metadata.controller;

/// The callback for one attempt of a controller request. Exactly one of its methods is called,
/// once.
public interface Reply<A> {
  /// The controller has done it, or has refused it for good.
  ///
  /// @param index an entry of the log whose image has all that the answer speaks of
  void answered(A answer, long index);

  /// There is no answer; another attempt may get one.
  ///
  /// @param inDoubt whether it may have been done, or may yet be
  void failed(String reason, boolean inDoubt);
}
