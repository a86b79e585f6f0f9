package barnabas.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// The settings with which a Maven module's tests are started. They come from the Surefire
/// configuration in the module's POM and the root POM.
///
/// @param name the module's folder, relative to the repository
/// @param command the JVM and its options, without the class path
/// @param excludedTags the tags of tests that only a longer check runs
/// @param computesOnly whether the tests never wait for real time, so that a slow machine can't
///   make them fail. The POM says so with the property `test.computesOnly`
/// @param concurrent whether JUnit runs the module's classes in parallel, in one JVM
record TestModule(
    String name,
    Path folder,
    List<String> command,
    Map<String, String> environment,
    List<String> excludedTags,
    boolean computesOnly,
    boolean concurrent) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]+)}");
  private static final String SUREFIRE =
      "//plugin[artifactId='maven-surefire-plugin']/configuration/";

  static TestModule read(Path root, String name) throws IOException {
    Path folder = root.resolve(name);
    List<Document> poms = List.of(parse(root.resolve("pom.xml")), parse(folder.resolve("pom.xml")));
    Map<String, String> properties = new HashMap<>(values(poms, "/project/properties/*"));
    properties.put("maven.multiModuleProjectDirectory", root.toString());
    properties.put("project.basedir", folder.toString());
    properties.put("project.build.directory", folder.resolve("target").toString());
    properties.put("java.home", System.getProperty("java.home"));

    Map<String, String> surefire = values(poms, SUREFIRE + "*");
    List<String> command = new ArrayList<>();
    command.add(expand(surefire.getOrDefault("jvm", "${java.home}/bin/java"), properties));
    command.add("-enableassertions");
    // The options are split before their placeholders are expanded, since the repository's path may
    // contain spaces.
    String options =
        surefire
            .getOrDefault("argLine", "")
            .replace("${test.argLine}", properties.getOrDefault("test.argLine", ""))
            .replace("${test.options}", properties.getOrDefault("test.options", ""));
    words(options, "\\s+").forEach(option -> command.add(expand(option, properties)));
    values(poms, SUREFIRE + "systemPropertyVariables/*")
        .forEach((key, value) -> command.add("-D" + key + "=" + expand(value, properties)));
    Map<String, String> environment = values(poms, SUREFIRE + "environmentVariables/*");
    environment.replaceAll((_, value) -> expand(value, properties));
    return new TestModule(
        name,
        folder,
        command,
        environment,
        words(properties.getOrDefault("excludedGroups", ""), ","),
        properties.containsKey("test.computesOnly"),
        Files.exists(folder.resolve("src/test/resources/junit-platform.properties")));
  }

  /// The module's classes and its dependencies, which Maven has listed in `target/class-path`.
  List<String> classPath() throws IOException {
    Path target = folder.resolve("target");
    return List.of(
        target.resolve("test-classes").toString(),
        target.resolve("classes").toString(),
        Files.readString(target.resolve("class-path")).strip());
  }

  private static List<String> words(String text, String separator) {
    return Pattern.compile(separator).splitAsStream(text).filter(each -> !each.isEmpty()).toList();
  }

  private static String expand(String text, Map<String, String> properties) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(
            match -> {
              String value = properties.get(match.group(1));
              if (value == null) {
                throw new IllegalArgumentException("no POM defines " + match.group());
              }
              return Matcher.quoteReplacement(expand(value, properties));
            });
  }

  /// The text of each element at an XPath, by element name. A later POM overrides an earlier POM.
  private static Map<String, String> values(List<Document> poms, String path) {
    Map<String, String> values = new TreeMap<>();
    try {
      for (Document pom : poms) {
        var xpath = XPathFactory.newInstance().newXPath();
        for (Node node : xpath.evaluateExpression(path, pom, XPathNodes.class)) {
          values.put(node.getNodeName(), node.getTextContent().strip());
        }
      }
    } catch (XPathExpressionException e) {
      throw new IllegalArgumentException(path, e);
    }
    return values;
  }

  private static Document parse(Path pom) throws IOException {
    try {
      return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot read " + pom, e);
    }
  }
}
