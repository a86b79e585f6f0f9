package barnabas.schemas.data;

import barnabas.schemas.format.PayloadLimits;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Notes what the reading of one record has left out, and limits its values. A codec with
/// [DataOption#REPORT_LOSSES] must run within [#during]. Owned by the reading thread.
public final class ReadReport {
  /// With missing fields: two bytes can stand for a struct of a thousand.
  private static final int VALUES_MAX = 500_000;

  static final PayloadLimits LIMITS = new PayloadLimits(VALUES_MAX / 2, 2, 8 << 20);
  private static final ScopedValue<ReadReport> CURRENT = ScopedValue.newInstance();
  private static final ScopedValue<Boolean> IS_KEY = ScopedValue.newInstance();

  private long values;
  private int losses;
  private boolean unselected;
  private @Nullable String loss;
  private @Nullable String warning;

  public void during(Runnable reading) {
    ScopedValue.where(CURRENT, this).run(reading);
  }

  /// The first thing that was rounded or left out; null if there is none.
  public @Nullable String loss() {
    return loss;
  }

  /// Whether nothing was rounded or left out, not even at the user's request.
  public boolean isComplete() {
    return loss == null && !unselected;
  }

  /// The heap of the values, beyond their bytes.
  public long heapBytes() {
    return values * Integer.SIZE;
  }

  /// Why a value that was read exactly is probably not the meant one; null if none is.
  public @Nullable String warning() {
    return warning;
  }

  /// Marks the part of [#during] that reads what identifies a row.
  ///
  /// @return whether that part had no loss
  public static boolean duringKey(Runnable reading) {
    ReadReport report = CURRENT.get();
    int before = report.losses;
    ScopedValue.where(IS_KEY, true).run(reading);
    return report.losses == before;
  }

  /// The columns lack a part that they are not meant to have, such as a field that the user has not
  /// chosen.
  public static void noteUnselected() {
    CURRENT.get().unselected = true;
  }

  /// A time has lost its digits below a microsecond, which the clocks of Go and Java give to each
  /// timestamp. That is a loss only in a key, where two rows could become one.
  public static void noteCutTime() {
    if (IS_KEY.isBound()) {
      noteLoss("a time in the key has digits below a microsecond");
    } else {
      noteUnselected();
    }
  }

  public static void noteWarning(String what) {
    CURRENT.get().warning = what;
  }

  public static void noteLoss(String what) {
    ReadReport report = CURRENT.get();
    report.losses++;
    report.loss = report.loss == null ? what : report.loss;
  }

  /// @throws DataException above the limit
  public static void countValues(int count) {
    ReadReport report = CURRENT.get();
    report.values += count;
    if (report.values > VALUES_MAX) {
      throw new DataException("the record has too many fields and elements");
    }
  }
}
