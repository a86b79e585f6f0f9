package barnabas.objects;

import java.net.MalformedURLException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The location of an `ObjectStore`, with its options. It has no secrets, so it may be shown.
public sealed interface StoreUrl {
  /// @throws MalformedURLException whose message repeats no part that may be a secret
  static StoreUrl parse(String text) throws MalformedURLException {
    Matcher url = Pattern.compile("([A-Za-z][A-Za-z0-9]+):(/.*)").matcher(text);
    String scheme = url.matches() ? url.group(1).toLowerCase(Locale.ROOT) : "";
    try {
      if (scheme.isEmpty() && !text.matches("(?i).*(AccountKey|SharedAccessSignature)=.*")) {
        return new InFolder(Path.of(text));
      } else if (scheme.equals("file")) {
        return new InFolder(Path.of(URI.create(text.replace(" ", "%20"))));
      }
    } catch (IllegalArgumentException _) {
      throw new MalformedURLException("a folder is a path, or file:///PATH");
    }
    if (InBucket.OPTIONS.containsKey(scheme) && url.group(2).startsWith("//")) {
      return InBucket.parse(scheme, url.group(2).substring(2));
    }
    throw new MalformedURLException(
        (text.matches("[^@?=]*") ? text : "the URL")
            + " is neither a folder nor s3://BUCKET/PREFIX nor azure://ACCOUNT/CONTAINER/PREFIX");
  }

  /// A folder of this machine.
  record InFolder(Path root) implements StoreUrl {
    @Override
    public String toString() {
      return root.toAbsolutePath().toString();
    }
  }

  /// A prefix of a bucket.
  ///
  /// @param bucket for Azure, the account
  /// @param prefix ends with `/`, or is empty; for Azure, it begins with the container
  record InBucket(String scheme, String bucket, String prefix, Map<String, String> options)
      implements StoreUrl {
    private static final String ENDPOINT = "https?://[^@?# ]+";
    private static final String NUMBER = "[1-9][0-9]{0,8}";

    /// The patterns of the options' values, by scheme and name.
    private static final Map<String, Map<String, String>> OPTIONS =
        Map.of(
            "s3",
                Map.of(
                    "endpoint",
                    ENDPOINT,
                    "timeout-ms",
                    NUMBER,
                    "region",
                    "[A-Za-z0-9_-]+",
                    "path-style",
                    "true|false",
                    "encryption",
                    "sse-s3|sse-kms",
                    "kms-key",
                    ".+"),
            "azure", Map.of("endpoint", ENDPOINT, "timeout-ms", NUMBER, "encryption-scope", ".+"));

    private static InBucket parse(String scheme, String text) throws MalformedURLException {
      String[] pathAndQuery = text.split("\\?(?=.*=)", 2);
      String[] path = pathAndQuery[0].split("/", 2);
      if (path[0].contains("@") || (path[0].contains(":") && !path[0].startsWith("arn:"))) {
        throw new MalformedURLException(
            "the URL must begin with a bucket; credentials come from the environment, and a server is named by ?endpoint=URL");
      } else if (path[0].isEmpty()) {
        throw new MalformedURLException(scheme + "://" + pathAndQuery[0] + " names no bucket");
      } else if (OPTIONS.getOrDefault(scheme, Map.of()).keySet().stream()
          .anyMatch(name -> pathAndQuery[0].contains("&" + name + "="))) {
        throw new MalformedURLException("the URL's first option must follow ?, not &");
      }
      String prefix = path.length < 2 ? "" : path[1].replaceAll("^/+|/+$", "");
      if (scheme.equals("azure") && prefix.isEmpty()) {
        throw new MalformedURLException("azure://" + path[0] + " names no container");
      }
      return new InBucket(
          scheme,
          path[0],
          prefix.isEmpty() ? "" : prefix + "/",
          pathAndQuery.length < 2 ? Map.of() : options(scheme, pathAndQuery[1]));
    }

    private static Map<String, String> options(String scheme, String query)
        throws MalformedURLException {
      Map<String, String> known = OPTIONS.getOrDefault(scheme, Map.of());
      Map<String, String> options = new TreeMap<>();
      for (String option : query.split("&", -1)) {
        String[] pair = option.split("=", 2);
        String pattern = known.get(pair[0]);
        if (pattern == null) {
          throw new MalformedURLException(
              "the URL has an option other than %s; credentials come from the environment"
                  .formatted(String.join(", ", new TreeSet<>(known.keySet()))));
        } else if (pair.length < 2
            || !pair[1].matches(pattern)
            || options.put(pair[0], pair[1]) != null) {
          throw new MalformedURLException(
              "the URL's option %s needs one value of the form %s"
                  .formatted(
                      pair[0],
                      pattern.equals(ENDPOINT) ? "http[s]://HOST[:PORT][/PATH]" : pattern));
        }
      }
      if (options.containsKey("kms-key") && !"sse-kms".equals(options.get("encryption"))) {
        throw new MalformedURLException("the URL's option kms-key needs encryption=sse-kms");
      }
      return Map.copyOf(options);
    }

    /// Without the options, so that an object's name can follow.
    @Override
    public String toString() {
      return scheme + "://" + bucket + "/" + prefix;
    }
  }
}
