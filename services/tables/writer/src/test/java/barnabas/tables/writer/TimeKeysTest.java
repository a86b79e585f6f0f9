package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.schemas.data.ReadReport;
import barnabas.tables.columns.Datum;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeKeysTest {
  /// Release 0.4 has stored these keys, except for the last two, which it rejected.
  @ParameterizedTest
  @CsvSource({
    "MicroTimestamp, 1000, 1000",
    "MicroTimestamp, 9223372036825200000, 9223372036825200000",
    "MicroTimestamp, -9223372036832400000, -9223372036832400000",
    "MicroTimestamp, 9223372036854775807, 9223372036854775807",
    "MicroTimestamp, -9223372036854775808, -9223372036854775808",
    "Timestamp, 9223372036854775, 9223372036854775000",
    "Timestamp, 253402304400000, 253402304400000000",
    "Timestamp, 300000000000000, 300000000000000000",
    "Date, 2147483647, 2147483647",
    "Date, -800000, -800000",
    "IsoDate, 0000-12-31Z, -719163",
    "ZonedTimestamp, 9999-12-31T23:00:00-02:00, 253402304400000000",
    "ZonedTimestamp, infinity, 253402300799999999",
    "Timestamp, 9223372036825200000, 253402300799999999"
  })
  void aTimeInAKeyKeepsItsCountOutsideOfTheYearsOfColumns(String type, String text, String key) {
    boolean isCount = text.matches("-?\\d+");
    var schema = isCount ? SchemaBuilder.int64() : SchemaBuilder.string();
    Object value = isCount ? Long.valueOf(text) : text;

    var datum = new Datum(schema.name("io.debezium.time." + type).build(), value);

    new ReadReport().during(() -> assertThat(datum.asKey().values()).isEqualTo(key));
  }
}
