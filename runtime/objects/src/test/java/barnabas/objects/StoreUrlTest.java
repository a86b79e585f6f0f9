package barnabas.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.MalformedURLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreUrlTest {
  @ParameterizedTest
  @CsvSource({
    "/a/b, /a/b",
    "file:/a b, /a b",
    "file:///a%20b/, /a b",
    "S3://b, s3://b/",
    "s3://b//p/?region=eu-west-1, s3://b/p/",
    "s3://b/why?, s3://b/why?/",
    "azure://a/c, azure://a/c/"
  })
  void aLocationIsNormalized(String text, String expected) throws IOException {
    assertThat(StoreUrl.parse(text)).hasToString(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://",
        "azure://a",
        "file://host/a",
        "s3://b?encryption=yes",
        "s3://b?kms-key=k",
        "s3://b/p&endpoint=http://host",
        "s3://b/p?endpoint=http://host?region=r",
        "s3://id:pencil@b",
        "s3://id:pencil/2@b",
        "s3://b?endpoint=http://id:pencil@host",
        "azure://a/c?sig=pencil",
        "https://host/c?sig=pencil",
        "AccountName=a;AccountKey=pencil"
      })
  void aWrongUrlIsRefusedWithoutItsSecret(String text) {
    assertThatThrownBy(() -> StoreUrl.parse(text))
        .isInstanceOf(MalformedURLException.class)
        .hasMessageNotContaining("pencil");
  }

  @Test
  void aCommandWaitsForAllRetriesUnlessItsUrlHasALimit() throws Exception {
    StoreUrl limited = StoreUrl.parse("s3://b/p?timeout-ms=5");

    assertThat(ObjectStores.forCommand(limited)).isEqualTo(limited);
    assertThat(ObjectStores.forCommand(StoreUrl.parse("s3://b/p")))
        .isEqualTo(StoreUrl.parse("s3://b/p?timeout-ms=600000"));
  }
}
