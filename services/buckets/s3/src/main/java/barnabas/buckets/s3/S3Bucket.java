package barnabas.buckets.s3;

import barnabas.objects.Bucket;
import barnabas.objects.BufferContent;
import barnabas.objects.StoreCheck;
import barnabas.objects.StoreRefusal;
import barnabas.objects.StoreUrl;
import barnabas.world.MissingObject;
import barnabas.world.ObjectStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/// A prefix of an S3 bucket. Credentials come from AWS's usual variables and files, as do a region
/// and an endpoint that the URL lacks.
public final class S3Bucket implements Bucket {
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int METHOD_NOT_ALLOWED = 405;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;

  private static final String GET = "s3:GetObject";
  private static final String PUT = "s3:PutObject";
  private static final String LIST = "s3:ListBucket";
  private static final String DELETE = "s3:DeleteObject";

  /// The prefixes of a page's token: for the server's own token, and for the key to start after.
  private static final String TOKEN = "token:";

  private static final String KEY = "key:";
  private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);

  /// The default size of a listing's page.
  private static final int PAGE_NAMES = 1_000;

  private final StoreUrl.InBucket url;
  private final boolean isOtherServer;
  private final S3Client client;

  public S3Bucket(StoreUrl.InBucket url) throws IOException {
    this(url, System.getenv());
  }

  /// @param variables for [HttpClients]
  S3Bucket(StoreUrl.InBucket url, Map<String, String> variables) throws IOException {
    this.url = url;
    System.setProperty(
        SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), HttpClients.class.getName());
    String endpoint = url.options().get("endpoint");
    // Other servers than AWS's rarely have a host name for each bucket, its newer checksums, or
    // uploads in signed chunks.
    isOtherServer = endpoint != null || call("", "", S3Bucket::hasConfiguredEndpoint);
    var builder =
        S3Client.builder()
            .httpClientBuilder(new HttpClients(variables))
            .forcePathStyle(
                url.options().get("path-style") instanceof String given
                    ? Boolean.parseBoolean(given)
                    : isOtherServer)
            .overrideConfiguration(
                each ->
                    each.retryStrategy(
                        retries -> retries.maxAttempts(8).retryOnException(S3Bucket::isConflict)));
    if (endpoint != null) {
      call("", "", () -> builder.endpointOverride(URI.create(endpoint)));
    }
    if (isOtherServer) {
      builder.addPlugin(LegacyMd5Plugin.create());
      builder.serviceConfiguration(each -> each.chunkedEncodingEnabled(false));
      builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
      builder.responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    }
    if (url.options().get("region") instanceof String region) {
      builder.region(Region.of(region));
    } else if (!isSet("AWS_REGION") && (isOtherServer || isSet("AWS_DEFAULT_REGION"))) {
      builder.region(
          isSet("AWS_DEFAULT_REGION")
              ? Region.of(System.getenv("AWS_DEFAULT_REGION"))
              : regionOfOtherServer());
    }
    client = call("", "", builder::build);
  }

  @Override
  public boolean put(String name, ObjectStore.Content content, boolean ifAbsent)
      throws IOException {
    try {
      call(name, PUT, upload(name, content, ifAbsent ? "*" : null));
      return true;
    } catch (IOException e) {
      if (ifAbsent && hasStatus(e, PRECONDITION_FAILED)) {
        return false;
      } else if (ifAbsent && hasStatus(e, NOT_IMPLEMENTED)) {
        return put(name, content, false);
      }
      throw content.size() > 1 && lacksCause(e) ? explained(name, e) : e;
    }
  }

  @Override
  public void get(String name, long position, int length, Target target) throws IOException {
    String range = length == WHOLE ? null : "bytes=" + position + "-" + (position + length - 1);
    try {
      call(
          name,
          GET,
          () ->
              client.getObject(
                  get -> get.bucket(url.bucket()).key(url.prefix() + name).range(range),
                  (response, body) -> download(response, position, body, target)));
    } catch (IOException e) {
      if (!hasStatus(e, RANGE_NOT_SATISFIABLE)) {
        throw e;
      }
    }
  }

  @Override
  public Page list(String folder, @Nullable String token) throws IOException {
    String start = url.prefix() + folder;
    var page =
        call(
            folder,
            LIST,
            () ->
                client.listObjectsV2(
                    list ->
                        list.bucket(url.bucket())
                            .prefix(start)
                            .delimiter("/")
                            .continuationToken(after(TOKEN, token))
                            .startAfter(after(KEY, token))));
    if (page.isTruncated() == null && page.name() == null && !page.hasContents()) {
      throw new IOException(url + folder + ": the server's answer is no listing");
    }
    Map<String, Long> sizes = new HashMap<>();
    page.contents().forEach(each -> sizes.put(each.key().substring(start.length()), each.size()));
    page.commonPrefixes().forEach(each -> sizes.put(each.prefix().substring(start.length()), 0L));
    if (page.nextContinuationToken() instanceof String next && !next.isEmpty()) {
      return new Page(sizes, TOKEN + next);
    } else if (!Objects.requireNonNullElse(page.isTruncated(), sizes.size() >= PAGE_NAMES)) {
      return new Page(sizes, null);
    } else if (sizes.isEmpty()) {
      throw new IOException(url + folder + ": the server has cut its listing before any name");
    }
    // Some servers cut a listing and send no token. A subfolder's keys follow its name.
    String last = Collections.max(sizes.keySet());
    return new Page(sizes, KEY + start + last + (last.endsWith("/") ? LAST_CHARACTER : ""));
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names.size() > 1 ? deleteInBulk(names) : names) {
      try {
        call(
            name,
            DELETE,
            () ->
                client.deleteObject(
                    delete -> delete.bucket(url.bucket()).key(url.prefix() + name)));
      } catch (IOException e) {
        // Unlike S3, Google Cloud Storage reports a missing object.
        if (e instanceof StoreRefusal || !(e instanceof MissingObject || hasStatus(e, NOT_FOUND))) {
          throw e;
        }
      }
    }
  }

  @Override
  public List<String> lifecycleWarnings(String name) throws IOException {
    return call(name, GET, () -> new Lifecycle(client, url).warnings(name));
  }

  @Override
  public void close() {
    client.close();
  }

  private static @Nullable String after(String prefix, @Nullable String token) {
    return token != null && token.startsWith(prefix) ? token.substring(prefix.length()) : null;
  }

  /// Returns the names that may be left. Google Cloud Storage lacks this request.
  private List<String> deleteInBulk(List<String> names) throws IOException {
    var keys =
        names.stream()
            .map(name -> ObjectIdentifier.builder().key(url.prefix() + name).build())
            .toList();
    try {
      var response =
          call(
              names.getFirst(),
              DELETE,
              () ->
                  client.deleteObjects(
                      request ->
                          request
                              .bucket(url.bucket())
                              .delete(all -> all.objects(keys).quiet(true))));
      return response.errors().isEmpty() ? List.of() : names;
    } catch (IOException e) {
      if (hasStatus(e, BAD_REQUEST)
          || hasStatus(e, METHOD_NOT_ALLOWED)
          || hasStatus(e, NOT_IMPLEMENTED)) {
        return names;
      }
      throw e;
    }
  }

  /// If a server refuses an upload before its body, the JDK drops the body of the response.
  private static boolean lacksCause(IOException e) {
    return e.getCause() instanceof S3Exception refusal
        && refusal.awsErrorDetails().errorCode() == null
        && refusal.statusCode() < SERVER_ERROR;
  }

  /// An upload of one byte meets the same refusal, and gets its cause.
  private IOException explained(String name, IOException refusal) {
    String test = StoreCheck.newObjectName();
    try {
      call(name, PUT, upload(test, new BufferContent(ByteBuffer.allocate(1)), null));
    } catch (IOException withCause) {
      return withCause;
    }
    try {
      delete(List.of(test));
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
    return refusal;
  }

  private Supplier<PutObjectResponse> upload(
      String name, ObjectStore.Content content, @Nullable String ifNoneMatch) throws IOException {
    // Buckets with Object Lock require a checksum.
    var request =
        PutObjectRequest.builder()
            .bucket(url.bucket())
            .key(url.prefix() + name)
            .ifNoneMatch(ifNoneMatch)
            .contentMD5(
                isOtherServer ? Base64.getEncoder().encodeToString(Bucket.md5(content)) : null)
            .ssekmsKeyId(url.options().get("kms-key"));
    if (url.options().containsKey("encryption")) {
      request.serverSideEncryption(
          usesKms() ? ServerSideEncryption.AWS_KMS : ServerSideEncryption.AES256);
    }
    ContentStreamProvider streams =
        () -> {
          try {
            return content.open();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    var body = RequestBody.fromContentProvider(streams, content.size(), "application/octet-stream");
    return () -> client.putObject(request.build(), body);
  }

  private static long download(
      GetObjectResponse response, long position, InputStream body, Target target) {
    if (position > 0 && response.contentRange() == null) {
      throw SdkClientException.create("the server ignores ranges");
    }
    try (OutputStream bytes = target.open()) {
      long count = body.transferTo(bytes);
      if (response.contentLength() instanceof Long expected && count < expected) {
        throw new EOFException("the response ends early");
      }
      return count;
    } catch (IOException e) {
      throw RetryableException.create(e.getMessage(), e);
    }
  }

  private boolean usesKms() {
    return "sse-kms".equals(url.options().get("encryption"));
  }

  private static boolean hasStatus(IOException e, int status) {
    return e.getCause() instanceof S3Exception cause && cause.statusCode() == status;
  }

  /// S3 asks for a retry if a conditional write meets another operation on its object.
  private static boolean isConflict(Throwable failure) {
    return failure instanceof S3Exception refusal && refusal.statusCode() == CONFLICT;
  }

  /// Only a client knows all the variables, properties and files that can name an endpoint.
  private static boolean hasConfiguredEndpoint() {
    try (S3Client probe =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .region(Region.US_EAST_1)
            .defaultsMode(DefaultsMode.STANDARD)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .build()) {
      return probe.serviceClientConfiguration().endpointOverride().isPresent();
    }
  }

  /// Without asking EC2's metadata service, which other servers have nothing to do with.
  private static Region regionOfOtherServer() {
    try {
      return new AwsProfileRegionProvider().getRegion();
    } catch (SdkClientException _) {
      return Region.US_EAST_1;
    }
  }

  /// Whether credentials may come from a service, whose outage the SDK reports like their absence.
  private static boolean hasCredentialService() {
    return !Boolean.parseBoolean(
            SdkSystemSetting.AWS_EC2_METADATA_DISABLED.getStringValue().orElse(""))
        || Stream.of(
                SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE,
                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI,
                SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
            .anyMatch(each -> each.getStringValue().isPresent())
        || ProfileFile.defaultProfileFile()
            .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
            .stream()
            .flatMap(profile -> profile.properties().keySet().stream())
            .anyMatch(key -> key.matches("role_arn|credential_process|login_session|sso_.*"));
  }

  private static boolean isSet(String variable) {
    return !System.getenv().getOrDefault(variable, "").isBlank();
  }

  private <T> T call(String name, String permission, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (NoSuchKeyException _) {
      throw new MissingObject(url + name);
    } catch (S3Exception e) {
      String text =
          "%s%s: %s (status %d)"
              .formatted(
                  url,
                  name,
                  Objects.requireNonNullElse(e.awsErrorDetails().errorMessage(), "no answer of S3"),
                  e.statusCode());
      throw advice(e, permission) instanceof String advice
          ? new StoreRefusal(text + "; " + advice, e)
          : new IOException(text, e);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      // The SDK has no types for these two failures.
      if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) {
        String text =
            url
                + name
                + ": no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or check your profile with 'aws sts get-caller-identity'";
        throw hasCredentialService() ? new IOException(text, e) : new StoreRefusal(text, e);
      } else if (String.valueOf(e.getMessage()).startsWith("Unable to load region")) {
        throw new StoreRefusal(url + ": no region was found; add ?region=REGION to the URL", e);
      }
      throw new IOException(
          url
              + name
              + ": "
              + e.getMessage()
              + (url.options().get("endpoint") instanceof String endpoint
                  ? " (endpoint " + endpoint + ")"
                  : ""),
          e);
    }
  }

  /// The mistake that the operator must correct; null if a retry may succeed.
  private @Nullable String advice(S3Exception e, String permission) {
    return switch (String.valueOf(e.awsErrorDetails().errorCode())) {
      case "PermanentRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "InvalidRegion" ->
          "the bucket is not in the region %s; set region=%s in the URL"
              .formatted(
                  client.serviceClientConfiguration().region(),
                  e.awsErrorDetails()
                      .sdkHttpResponse()
                      .firstMatchingHeader("x-amz-bucket-region")
                      .orElse("REGION"));
      case "InvalidObjectState" -> "restore the archived object";
      case "InvalidBucketName" -> "correct the bucket's name";
      case "NoSuchBucket" -> "create the bucket";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
          "check the credentials";
      case "RequestTimeTooSkewed" -> "correct this machine's clock";
      case String _ when e.statusCode() == FORBIDDEN ->
          "this needs the permission " + permission + furtherPermissions(permission);
      case String code
          when permission.equals(PUT)
              && url.options().containsKey("encryption")
              && code.matches("(?i)kms.*|NotImplemented|InvalidArgument") ->
          "check the URL's options encryption and kms-key";
      default -> null;
    };
  }

  private String furtherPermissions(String permission) {
    return switch (permission) {
      case GET -> (usesKms() ? ", kms:Decrypt" : "") + ", and for a missing object " + LIST;
      case PUT -> usesKms() ? ", and kms:GenerateDataKey" : "";
      default -> "";
    };
  }
}
