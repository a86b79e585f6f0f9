package barnabas.buckets.azure;

import barnabas.objects.Bucket;
import barnabas.objects.ProxyVariables;
import barnabas.objects.StoreCheck;
import barnabas.objects.StoreRefusal;
import barnabas.objects.StoreUrl;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.identity.DefaultAzureCredentialBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;

/// A prefix of a container of block blobs. Credentials come from Azure's usual variables, or from
/// the identity of the pod or machine.
public final class AzureContainer implements Bucket {
  private static final int ATTEMPTS = 5;
  private static final int PAGE_NAMES_MAX = 1_000;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  /// It includes the upload. The caller limits the time without progress.
  private static final Duration RESPONSE_TIMEOUT = Duration.ofHours(1);

  private static final Duration VERSION_AGE_MAX = Duration.ofDays(35);

  private final StoreUrl.InBucket url;
  private final String prefix;
  private final BlobContainerClient client;

  public AzureContainer(StoreUrl.InBucket url) throws IOException {
    this(url, System.getenv());
  }

  /// @param variables those of [ProxyVariables]
  AzureContainer(StoreUrl.InBucket url, Map<String, String> variables) throws IOException {
    this.url = url;
    String[] path = url.prefix().split("/", 2);
    this.prefix = path[1];
    this.client = call("", "", () -> connect(url, path[0], variables));
  }

  @Override
  public boolean put(String name, ObjectStore.Content content, boolean ifAbsent)
      throws IOException {
    byte[] md5 = Bucket.md5(content);
    var options =
        new BlockBlobSimpleUploadOptions(
                BinaryData.fromStream(new Rewindable(content), content.size()))
            .setContentMd5(md5)
            .setRequestConditions(
                new BlobRequestConditions().setIfNoneMatch(ifAbsent ? "*" : null));
    return run(
        name,
        "write",
        () -> blob(name).uploadWithResponse(options, null, Context.NONE),
        e ->
            ifAbsent
                && (BlobErrorCode.BLOB_ALREADY_EXISTS.equals(e.getErrorCode())
                    || BlobErrorCode.CONDITION_NOT_MET.equals(e.getErrorCode())));
  }

  @Override
  public void get(String name, long position, int length, Target target) throws IOException {
    BlobRange range = length == WHOLE ? null : new BlobRange(position, (long) length);
    var retries = new DownloadRetryOptions().setMaxRetryRequests(ATTEMPTS);
    try (OutputStream bytes = target.open()) {
      run(
          name,
          "read",
          () ->
              blob(name)
                  .downloadStreamWithResponse(
                      bytes, range, retries, null, false, null, Context.NONE),
          e -> e.getStatusCode() == RANGE_NOT_SATISFIABLE);
    }
  }

  @Override
  public Page list(String folder, @Nullable String token) throws IOException {
    String start = prefix + folder;
    var page =
        call(
            folder,
            "list",
            () -> {
              var blobs =
                  client.listBlobsByHierarchy(
                      "/",
                      new ListBlobsOptions().setPrefix(start).setMaxResultsPerPage(PAGE_NAMES_MAX),
                      null);
              return (token == null ? blobs.iterableByPage() : blobs.iterableByPage(token))
                  .iterator()
                  .next();
            });
    Map<String, Long> sizes = new HashMap<>();
    for (BlobItem each : page.getValue()) {
      sizes.put(
          each.getName().substring(start.length()),
          each.isPrefix() ? 0 : each.getProperties().getContentLength());
    }
    return new Page(sizes, page.getContinuationToken());
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      run(
          name,
          "delete",
          () -> blob(name).delete(),
          e -> BlobErrorCode.BLOB_NOT_FOUND.equals(e.getErrorCode()));
    }
  }

  /// Only Azure's management API tells a lifecycle policy. So this looks for its effect: versions
  /// of earlier checks' objects, which were all deleted at once.
  @Override
  public List<String> lifecycleWarnings(String name) throws IOException {
    if (call(name, "read", () -> blob(name).getProperties().getVersionId()) == null) {
      return List.of();
    }
    var options =
        new ListBlobsOptions()
            .setPrefix(prefix + StoreCheck.OBJECT_PREFIX)
            .setDetails(new BlobListDetails().setRetrieveVersions(true));
    Instant limit = Instant.now().minus(VERSION_AGE_MAX);
    boolean keepsVersions =
        call(
            name,
            "list",
            () ->
                client.listBlobs(options, null).stream()
                    .limit(PAGE_NAMES_MAX)
                    .anyMatch(
                        each ->
                            each.getProperties().getLastModified().toInstant().isBefore(limit)));
    return keepsVersions
        ? List.of(
            "%s has versioning, and still keeps blobs that were deleted more than %d days ago; add a lifecycle rule that deletes previous versions"
                .formatted(url, VERSION_AGE_MAX.toDays()))
        : List.of();
  }

  /// The SDK's clients can't be closed.
  @Override
  public void close() {}

  private static BlobContainerClient connect(
      StoreUrl.InBucket url, String container, Map<String, String> variables) {
    String endpoint =
        url.options()
            .getOrDefault("endpoint", "https://" + url.bucket() + ".blob.core.windows.net");
    var builder =
        new BlobContainerClientBuilder()
            .endpoint(endpoint.replaceAll("/+$", "") + "/" + container)
            .httpClient(http(variables).responseTimeout(RESPONSE_TIMEOUT).build())
            .retryOptions(
                new RequestRetryOptions(
                    RetryPolicyType.EXPONENTIAL,
                    ATTEMPTS,
                    null,
                    Duration.ofMillis(200),
                    Duration.ofSeconds(5),
                    null))
            .encryptionScope(url.options().get("encryption-scope"));
    String key = variable("AZURE_STORAGE_KEY");
    String token = variable("AZURE_STORAGE_SAS_TOKEN");
    if (!key.isEmpty()) {
      builder.credential(new StorageSharedKeyCredential(url.bucket(), key));
    } else if (!token.isEmpty()) {
      builder.sasToken(token);
    } else {
      // Only a machine's own identity service lacks TLS.
      Map<String, String> onlyHttps = new HashMap<>(variables);
      onlyHttps.put("http_proxy", "");
      var identity = new DefaultAzureCredentialBuilder();
      if (ProxyVariables.of(onlyHttps).isPresent()) {
        identity.httpClient(http(onlyHttps).build());
      }
      builder.credential(identity.build());
    }
    return builder.buildClient();
  }

  private static JdkHttpClientBuilder http(Map<String, String> variables) {
    if (!(ProxyVariables.of(variables).orElse(null) instanceof ProxyVariables proxies)) {
      return new JdkHttpClientBuilder();
    }
    HttpClient.Builder jdk = HttpClient.newBuilder().proxy(proxies);
    proxies.authenticator().ifPresent(jdk::authenticator);
    return new JdkHttpClientBuilder(jdk);
  }

  /// As for the SDK's own variables, a system property comes first.
  private static String variable(String name) {
    return System.getProperty(name, System.getenv().getOrDefault(name, "")).strip();
  }

  private BlockBlobClient blob(String name) {
    return client.getBlobClient(prefix + name).getBlockBlobClient();
  }

  /// @return false after a failure that counts as a success
  private boolean run(
      String name, String permission, Runnable request, Predicate<BlobStorageException> isSuccess)
      throws IOException {
    return call(
        name,
        permission,
        () -> {
          try {
            request.run();
            return true;
          } catch (BlobStorageException e) {
            if (!isSuccess.test(e)) {
              throw e;
            }
            return false;
          }
        });
  }

  /// The failures have no cause, whose message may quote a signed URL.
  private <T> T call(String name, String permission, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (BlobStorageException e) {
      if (BlobErrorCode.BLOB_NOT_FOUND.equals(e.getErrorCode())) {
        throw new MissingObject(url + name);
      }
      String text =
          "%s%s: %s (status %d)".formatted(url, name, e.getErrorCode(), e.getStatusCode());
      throw advice(String.valueOf(e.getErrorCode()), permission) instanceof String advice
          ? new StoreRefusal(text + "; " + advice, null)
          : new IOException(text);
    } catch (ClientAuthenticationException _) {
      // The SDK reports an outage of the identity service like a missing identity.
      throw new IOException(
          url
              + name
              + ": no valid credentials were found; set AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, or check the identity of this machine");
    } catch (RuntimeException e) {
      // The SDK wraps failures of the network in several types.
      throw new IOException(
          url
              + name
              + ": "
              + Exceptions.unwrap(e).toString().replaceAll("sig=[^&\\s]*", "sig=[hidden]"));
    }
  }

  /// The mistake that the operator must correct; null if a retry may succeed.
  private static @Nullable String advice(String code, String permission) {
    return switch (code) {
      case "BlobArchived" -> "rehydrate the archived blob";
      case "SnapshotsPresent" -> "delete the blob's snapshots";
      case "ContainerNotFound" -> "create the container";
      case "AuthorizationPermissionMismatch" ->
          "this needs the permission to "
              + permission
              + " blobs, as in the role Storage Blob Data Contributor";
      case String _ when code.contains("Auth") ->
          "check the credentials, and the account's network rules";
      case String _ when code.contains("Encryption") -> "check the URL's option encryption-scope";
      default -> null;
    };
  }

  /// A stream whose mark is its beginning. The SDK would copy any other into memory, for retries.
  private static final class Rewindable extends FilterInputStream {
    private final ObjectStore.Content content;

    Rewindable(ObjectStore.Content content) throws IOException {
      super(content.open());
      this.content = content;
    }

    @Override
    public boolean markSupported() {
      return true;
    }

    @Override
    public void mark(int limit) {}

    @Override
    public void reset() throws IOException {
      in = content.open();
    }
  }
}
