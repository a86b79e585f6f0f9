package barnabas.tools.security;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/// The options that name resources for ACLs. Each may be repeated.
final class ResourceOptions {

  @Option(names = "--topic", paramLabel = "TOPIC", description = "A topic, or '*' for all.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = "--topic-prefix",
      paramLabel = "PREFIX",
      description = "All topics with this prefix.")
  List<String> topicPrefixes = new ArrayList<>();

  @Option(names = "--group", paramLabel = "GROUP", description = "A group, or '*' for all.")
  List<String> groups = new ArrayList<>();

  @Option(
      names = "--group-prefix",
      paramLabel = "PREFIX",
      description = "All groups with this prefix.")
  List<String> groupPrefixes = new ArrayList<>();

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "A transactional id, or '*' for all.")
  List<String> ids = new ArrayList<>();

  @Option(
      names = "--transactional-id-prefix",
      paramLabel = "PREFIX",
      description = "All transactional ids with this prefix.")
  List<String> idPrefixes = new ArrayList<>();

  @Option(names = "--cluster", description = "The cluster itself.")
  boolean cluster;

  SortedSet<ResourcePattern> patterns() {
    var patterns = new TreeSet<ResourcePattern>();
    add(patterns, ResourceType.TOPIC, topics, topicPrefixes);
    add(patterns, ResourceType.GROUP, groups, groupPrefixes);
    add(patterns, ResourceType.TRANSACTIONAL_ID, ids, idPrefixes);
    if (cluster) {
      patterns.add(ResourcePattern.literal(ResourceType.CLUSTER, Resource.CLUSTER.name()));
    }
    return patterns;
  }

  /// At least one.
  SortedSet<ResourcePattern> required() {
    SortedSet<ResourcePattern> patterns = patterns();
    if (patterns.isEmpty()) {
      throw ToolFailure.usage("give --topic, --group, --transactional-id or --cluster");
    }
    return patterns;
  }

  /// At least one, and each for one resource: those of a prefix may differ in their ACLs.
  SortedSet<ResourcePattern> single() {
    SortedSet<ResourcePattern> patterns = required();
    for (ResourcePattern pattern : patterns) {
      if (pattern.patternType() == PatternType.PREFIXED
          || pattern.name().equals(ResourcePattern.WILDCARD)) {
        throw ToolFailure.usage("give whole names, not a prefix or '*'");
      }
    }
    return patterns;
  }

  /// The resource that has a pattern's name.
  static Resource named(ResourcePattern pattern) {
    return new Resource(pattern.type(), pattern.name());
  }

  private static void add(
      Set<ResourcePattern> patterns, ResourceType type, List<String> names, List<String> prefixes) {
    names.forEach(name -> patterns.add(ResourcePattern.literal(type, name)));
    prefixes.forEach(prefix -> patterns.add(ResourcePattern.prefixed(type, prefix)));
  }
}
