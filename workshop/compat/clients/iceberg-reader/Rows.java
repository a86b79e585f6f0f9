import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;

/// Prints the committed rows of an Iceberg table that was only appended to, without Iceberg's code.
/// It follows the table specification: catalog, metadata, manifest list, manifests, Parquet files.
///
/// Arguments: the SQLite file of a catalog with one table, and the folder that holds S3's buckets.
final class Rows {
  private static final int DELETED = 2;

  private static String buckets = "";

  public static void main(String[] arguments) throws Exception {
    buckets = arguments[1];
    JsonNode metadata = new ObjectMapper().readTree(local(metadataOf(arguments[0])).toFile());
    for (JsonNode snapshot : metadata.path("snapshots")) {
      if (snapshot.get("snapshot-id").equals(metadata.get("current-snapshot-id"))) {
        print(dataFiles(snapshot.get("manifest-list").asText()));
      }
    }
  }

  private static String metadataOf(String catalog) throws SQLException {
    try (var database = DriverManager.getConnection("jdbc:sqlite:" + catalog);
        var query = database.createStatement();
        var tables = query.executeQuery("select metadata_location from iceberg_tables")) {
      tables.next();
      return tables.getString(1);
    }
  }

  private static List<Path> dataFiles(String manifestList) throws Exception {
    List<Path> files = new ArrayList<>();
    for (GenericRecord manifest : records(manifestList)) {
      for (GenericRecord entry : records(manifest.get("manifest_path"))) {
        if (!entry.get("status").equals(DELETED)) {
          files.add(local(((GenericRecord) entry.get("data_file")).get("file_path")));
        }
      }
    }
    return files;
  }

  private static List<GenericRecord> records(Object location) throws Exception {
    List<GenericRecord> records = new ArrayList<>();
    try (var file =
        new DataFileReader<GenericRecord>(local(location).toFile(), new GenericDatumReader<>())) {
      file.forEach(records::add);
    }
    return records;
  }

  private static void print(List<Path> files) throws SQLException {
    var offline = new Properties();
    offline.put("autoinstall_known_extensions", "false");
    try (var duck = DriverManager.getConnection("jdbc:duckdb:", offline);
        var query = duck.prepareStatement("select id, customer, paid from read_parquet(?)")) {
      for (Path file : files) {
        query.setString(1, file.toString());
        try (var rows = query.executeQuery()) {
          while (rows.next()) {
            System.out.printf(
                "row %s %s %s%n", rows.getObject(1), rows.getObject(2), rows.getObject(3));
          }
        }
      }
    }
  }

  private static Path local(Object location) {
    return Path.of(location.toString().replace("s3:/", buckets).replace("file:", ""));
  }
}
