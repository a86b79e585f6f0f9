package barnabas.security;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/// Reads the JAAS file named by the system property `java.security.auth.login.config`, using the
/// JDK's parser.
final class JaasFile {
  static final String PROPERTY = "java.security.auth.login.config";

  private JaasFile() {}

  /// The modules of the first of these sections that is there; none without a file.
  ///
  /// @throws IllegalArgumentException if the file can't be read
  static List<LoginModule> modules(List<String> sections) {
    // To the JDK, a second = means "and no other file".
    String name = System.getProperty(PROPERTY, "").replaceFirst("^=", "");
    if (name.isEmpty()) {
      return List.of();
    }
    Configuration file =
        read(name.startsWith("file:/") ? Path.of(URI.create(name)) : Path.of(name));
    for (String section : sections) {
      AppConfigurationEntry[] entries = file.getAppConfigurationEntry(section);
      if (entries != null) {
        return Stream.of(entries).map(JaasFile::module).toList();
      }
    }
    return List.of();
  }

  private static Configuration read(Path path) {
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      throw new IllegalArgumentException(PROPERTY + ": there is no readable file " + path);
    }
    try {
      return Configuration.getInstance("JavaLoginConfig", new URIParameter(path.toUri()));
    } catch (NoSuchAlgorithmException e) {
      // The JDK's message quotes what it found, which may be a password.
      Matcher line = Pattern.compile("Line (\\d+):").matcher(String.valueOf(e.getCause()));
      throw new IllegalArgumentException(
          PROPERTY
              + ": "
              + path
              + " is malformed"
              + (line.find() ? " in line " + line.group(1) : ""));
    }
  }

  private static LoginModule module(AppConfigurationEntry entry) {
    Map<String, String> options = new HashMap<>();
    entry.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
    return new LoginModule(entry.getLoginModuleName(), options);
  }
}
