package barnabas.console.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.client.ProducerRecord;
import barnabas.console.http.Binding;
import barnabas.record.Header;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.WireFormat;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/// Makes up the records of the demo's shop. Used by one thread at a time.
final class SampleRecords {
  static final String FIRST_ORDER_SCHEMA =
      """
      {"type": "record", "name": "Order", "namespace": "shop", "fields": [
        {"name": "id", "type": "long"}, {"name": "product", "type": "string"},
        {"name": "quantity", "type": "int"}, {"name": "total", "type": "double"}]}""";
  static final String ORDER_SCHEMA =
      FIRST_ORDER_SCHEMA.replace(
          "}]}", "}, {\"name\": \"city\", \"type\": \"string\", \"default\": \"\"}]}");
  static final String STOCK_SCHEMA =
      """
      syntax = "proto3";
      package shop;
      message Stock { string product = 1; string warehouse = 2; int32 available = 3; }""";

  private static final List<String> PRODUCTS =
      List.of("espresso", "green-tea", "grinder", "kettle", "mug", "filter-paper", "oolong");
  private static final List<String> CITIES =
      List.of("Lisbon", "Nairobi", "Osaka", "Montréal", "São Paulo", "Kraków", "Auckland");
  private static final List<String> METHODS = List.of("card", "card", "wallet", "invoice");

  private final Random random = new Random(1);
  private final Encoder orders;
  private final Encoder stock;
  private long lastOrderId = 100_000;

  /// Converts JSON by a registered schema.
  record Encoder(int id, PayloadCodec codec) {
    ByteBuffer encode(ObjectNode json) {
      return ByteBuffer.wrap(
          WireFormat.write(id, codec.messageIndexes(), codec.fromJson(json.toString())));
    }
  }

  SampleRecords(Encoder orders, Encoder stock) {
    this.orders = orders;
    this.stock = stock;
  }

  /// The records of one tick. The load rises and falls, and one crawler makes most page views.
  List<ProducerRecord> at(long timeMs) {
    double load = 1 + 0.4 * Math.sin(timeMs / 40_000.0) + 0.2 * Math.sin(timeMs / 9_000.0);
    List<ProducerRecord> records = new ArrayList<>();
    for (long left = Math.round(3 * load); left > 0; left--) {
      addOrder(records, timeMs);
    }
    for (long left = Math.round(60 * load); left > 0; left--) {
      boolean crawler = random.nextInt(10) < 7;
      ObjectNode view =
          object()
              .put("path", "/products/" + any(PRODUCTS))
              .put("agent", crawler ? "price-crawler/2.1" : "browser")
              .put(
                  "referrer",
                  "https://shop.example/search?category=all&sort=price&page=1&q=" + any(PRODUCTS))
              .put("session", new UUID(random.nextLong(), random.nextLong()).toString())
              .put(
                  "accept",
                  "text/html,application/xhtml+xml,application/xml;q=0.9,image/webp,*/*;q=0.8")
              .put("durationMs", 20 + random.nextInt(400));
      records.add(
          record("page-views", timeMs, crawler ? "anonymous" : customer(), text(view), List.of()));
    }
    return records;
  }

  private void addOrder(List<ProducerRecord> records, long timeMs) {
    String customer = customer();
    String product = any(PRODUCTS);
    int quantity = 1 + random.nextInt(4);
    double total = quantity * (450 + 390 * PRODUCTS.indexOf(product)) / 100.0;
    long id = ++lastOrderId;
    List<Header> headers =
        List.of(
            new Header("trace-id", UTF_8.encode(HexFormat.of().toHexDigits(random.nextLong()))));
    ObjectNode order =
        object()
            .put("id", id)
            .put("product", product)
            .put("quantity", quantity)
            .put("total", total)
            .put("city", any(CITIES));
    records.add(record("orders", timeMs, customer, orders.encode(order), headers));
    ObjectNode payment =
        object()
            .put("orderId", id)
            .put("status", random.nextInt(25) == 0 ? "declined" : "captured")
            .put("method", any(METHODS));
    payment.putObject("amount").put("value", total).put("currency", "EUR");
    records.add(record("payments", timeMs, "order-" + id, text(payment), headers));
    if (random.nextInt(5) == 0) {
      String warehouse = any(CITIES);
      ObjectNode level =
          object()
              .put("product", product)
              .put("warehouse", warehouse)
              .put("available", random.nextInt(500));
      records.add(
          record("inventory", timeMs, product + "@" + warehouse, stock.encode(level), List.of()));
    }
  }

  private String customer() {
    return "customer-" + (1_000 + random.nextInt(9_000));
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static ProducerRecord record(
      String topic, long timeMs, String key, ByteBuffer value, List<Header> headers) {
    return new ProducerRecord(topic, ProducerRecord.ANY, timeMs, UTF_8.encode(key), value, headers);
  }

  private static ByteBuffer text(ObjectNode json) {
    return UTF_8.encode(json.toString());
  }

  private static ObjectNode object() {
    return Binding.JSON.createObjectNode();
  }
}
