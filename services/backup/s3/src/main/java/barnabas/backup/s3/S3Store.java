package barnabas.backup.s3;

import barnabas.tools.backup.Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// A [Store] below a prefix of an S3 bucket. Credentials, region and endpoint come from AWS's usual
/// variables and files.
public final class S3Store implements Store {
  private static final int RANGE_NOT_SATISFIABLE = 416;

  private final String bucket;
  private final String prefix;
  private final S3Client client;

  /// @param prefix ends with `/`, or is empty
  public S3Store(String bucket, String prefix) throws IOException {
    this.bucket = bucket;
    this.prefix = prefix;
    // Other servers than AWS's rarely have a host name for each bucket, or its newer checksums.
    boolean isOtherServer = isSet("AWS_ENDPOINT_URL") || isSet("AWS_ENDPOINT_URL_S3");
    var builder =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .forcePathStyle(isOtherServer)
            .overrideConfiguration(each -> each.retryStrategy(retries -> retries.maxAttempts(8)));
    if (isOtherServer) {
      builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
      builder.responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    }
    if (!isSet("AWS_REGION") && (isOtherServer || isSet("AWS_DEFAULT_REGION"))) {
      builder.region(
          isSet("AWS_DEFAULT_REGION")
              ? Region.of(System.getenv("AWS_DEFAULT_REGION"))
              : Region.US_EAST_1);
    }
    client = call("", builder::build);
  }

  @Override
  public void put(String name, ByteBuffer bytes) throws IOException {
    RequestBody body =
        RequestBody.fromContentProvider(
            () ->
                new ByteArrayInputStream(
                    bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining()),
            bytes.remaining(),
            "application/octet-stream");
    call(name, () -> client.putObject(put -> put.bucket(bucket).key(prefix + name), body));
  }

  @Override
  public byte[] get(String name) throws IOException {
    return call(name, () -> client.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name)))
        .asByteArrayUnsafe();
  }

  @Override
  public byte[] get(String name, long position, int length) throws IOException {
    String range = "bytes=" + position + "-" + (position + length - 1);
    try {
      return call(
              name,
              () ->
                  client.getObjectAsBytes(
                      get -> get.bucket(bucket).key(prefix + name).range(range)))
          .asByteArrayUnsafe();
    } catch (IOException e) {
      if (e.getCause() instanceof S3Exception cause
          && cause.statusCode() == RANGE_NOT_SATISFIABLE) {
        return new byte[0];
      }
      throw e;
    }
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    String start = prefix + folder;
    return call(
        folder,
        () -> {
          SortedMap<String, Long> sizes = new TreeMap<>();
          for (var page :
              client.listObjectsV2Paginator(
                  list -> list.bucket(bucket).prefix(start).delimiter("/"))) {
            page.contents()
                .forEach(each -> sizes.put(each.key().substring(start.length()), each.size()));
            page.commonPrefixes()
                .forEach(each -> sizes.put(each.prefix().substring(start.length()), 0L));
          }
          // Consoles create an empty object for a folder.
          sizes.remove("");
          return sizes;
        });
  }

  @Override
  public void delete(String name) throws IOException {
    call(name, () -> client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
  }

  @Override
  public void close() {
    client.close();
  }

  private static boolean isSet(String variable) {
    return !System.getenv().getOrDefault(variable, "").isBlank();
  }

  private <T> T call(String name, Supplier<T> request) throws IOException {
    String url = "s3://" + bucket + "/" + prefix + name;
    try {
      return request.get();
    } catch (NoSuchKeyException _) {
      throw new NoSuchFileException(url);
    } catch (S3Exception e) {
      throw new IOException(
          "%s: %s (status %d)".formatted(url, e.awsErrorDetails().errorMessage(), e.statusCode()),
          e);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      throw new IOException(url + ": " + e.getMessage(), e);
    }
  }
}
