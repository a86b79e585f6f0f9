package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EnvelopeCodecTest {
  private static final String DECIMAL =
      "{'type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}";
  private static final List<Field> PRICE = List.of(new Field("P", new SqlType.Decimal(5, 2)));

  private final Codec keys = new EnvelopeCodec(PRICE, false, true, Language.NEWEST);

  @Test
  void aSingleKeyIsBareOrAFieldInAnyLayout() {
    for (String record :
        List.of(
            "{'schema':" + DECIMAL + "},'payload':'BBo='}",
            "{'schema':" + DECIMAL + "},'payload':10.5}",
            " { 'payload' : 10.5 , 'schema' : " + DECIMAL + "} }\n",
            "{'schema':{'type':'struct','fields':["
                + DECIMAL
                + ",'field':'p'}]},'payload':{'p':'BBo='}}",
            "{'schema':null,'payload':{'p':10.5}}",
            "{'p':10.5}")) {
      assertThat(keys.read(bytes(record))[0]).as(record).hasToString("10.50");
      assertThat(keys.read(bytes(record))[0]).as("again: " + record).hasToString("10.50");
    }
  }

  @Test
  void theBytesOfAKeyStayAsTheyAre() {
    var codec =
        new EnvelopeCodec(List.of(new Field("ID", Simple.INTEGER)), false, true, Language.NEWEST);

    assertThat(codec.write(new Object[] {1}))
        .isEqualTo(
            bytes(
                "{'schema':{'type':'struct','fields':[{'type':'int32','optional':true,'field':'ID'}],"
                    + "'optional':false,'name':'Key'},'payload':{'ID':1}}"));
  }

  @Test
  void aSchemaBeyondTheLimitsIsRefused() {
    String deep = "{'type':'array','items':".repeat(50) + "{'type':'int8'}" + "}".repeat(50);
    String large = "{'type':'int8','doc':'" + "x".repeat(600_000) + "'}";

    for (String schema : List.of(deep, large)) {
      assertThatThrownBy(() -> keys.read(bytes("{'schema':" + schema + ",'payload':1}")))
          .hasMessageContaining("at most");
    }
  }

  @Test
  void aDamagedRecordIsReadOrRefusedAlikeAfterAnyOther() {
    List<Field> columns =
        List.of(PRICE.getFirst(), new Field("M", new SqlType.MapOf(Simple.INTEGER, Simple.DATE)));
    String record =
        "{'schema':{'type':'struct','fields':["
            + DECIMAL
            + ",'field':'p'},{'type':'map','keys':{'type':'int8'},"
            + "'values':{'type':'int32','name':'org.apache.kafka.connect.data.Date'},'field':'m'}]},"
            + "'payload':{'p':'BBo=','m':[[1,2],[3,null]]}}";
    var used = new EnvelopeCodec(columns, true, false, Language.NEWEST);
    assertThat(outcome(used, record)).isEqualTo("[10.50, {1=1970-01-03, 3=null}]");
    var random = new Random(1);

    for (int i = 0; i < 5_000; i++) {
      int at = random.nextInt(record.length());
      String damaged =
          record.substring(0, at)
              + List.of("", "[]", "{}", "1", "'", ",", "}", "]", "null").get(random.nextInt(9))
              + record.substring(Math.min(record.length(), at + random.nextInt(7)));
      assertThat(outcome(used, damaged))
          .isEqualTo(outcome(new EnvelopeCodec(columns, true, false, Language.NEWEST), damaged));
    }
  }

  private static String outcome(Codec codec, String record) {
    try {
      return Arrays.toString(codec.read(bytes(record)));
    } catch (SqlRefusal refusal) {
      return refusal.getMessage();
    }
  }

  private static ByteBuffer bytes(String json) {
    return UTF_8.encode("--" + json.replace('\'', '"')).position(2);
  }
}
