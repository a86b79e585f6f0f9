package barnabas.tools.admin;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.Durations;
import barnabas.tools.admin.LagTrend.Sample;
import org.junit.jupiter.api.Test;

/// Tests the trend that is computed from two lag samples.
class LagTrendTest {

  @Test
  void aReaderThatIsSlowerThanTheWriterFallsBehind() {
    LagTrend trend = LagTrend.between(new Sample(0, 100), new Sample(100, 300), 10);

    assertThat(trend.direction()).isEqualTo("growing");
    assertThat(trend.secondsLeft()).isNull();
    assertThat(trend.writtenPerSecond()).isEqualTo(20);
    assertThat(trend.readPerSecond()).isEqualTo(10);
  }

  @Test
  void aReaderThatIsFasterCatchesUpInTheLagOverTheDifference() {
    LagTrend trend = LagTrend.between(new Sample(0, 1000), new Sample(500, 1200), 10);

    assertThat(trend.direction()).isEqualTo("shrinking");
    assertThat(trend.lag()).isEqualTo(700);
    assertThat(trend.secondsLeft()).isEqualTo(700 / 30.0);
  }

  @Test
  void nothingMovesOrAllMovesAlike() {
    assertThat(LagTrend.between(new Sample(5, 9), new Sample(5, 9), 3).direction())
        .isEqualTo("stands still");
    assertThat(LagTrend.between(new Sample(5, 9), new Sample(35, 39), 3).direction())
        .isEqualTo("steady");
    assertThat(LagTrend.between(new Sample(5, 9), new Sample(35, 39), 3).secondsLeft()).isNull();
  }

  @Test
  void whoHasReadAllIsCaughtUp() {
    LagTrend trend = LagTrend.between(new Sample(5, 9), new Sample(9, 9), 3);

    assertThat(trend.direction()).isEqualTo("caught up");
    assertThat(trend.secondsLeft()).isZero();
  }

  @Test
  void anOffsetBeyondTheEndIsNotCaughtUp() {
    LagTrend trend = LagTrend.between(new Sample(9, 5), new Sample(9, 6), 1);

    assertThat(trend.lag()).isEqualTo(-3);
    assertThat(trend.direction()).isEqualTo("beyond the end");
    assertThat(trend.secondsLeft()).isNull();
  }

  @Test
  void durationsAreSaidAsPeopleSayThem() {
    assertThat(Durations.format(0.04)).isEqualTo("0.0 s");
    assertThat(Durations.format(9.94)).isEqualTo("9.9 s");
    assertThat(Durations.format(119)).isEqualTo("119 s");
    assertThat(Durations.format(120)).isEqualTo("2 min");
    assertThat(Durations.format(7_500)).isEqualTo("2 h 5 min");
    assertThat(Durations.format(200_000)).isEqualTo("2 days");
  }
}
