package barnabas.metadata.acl;

/// The resources that an [Acl] applies to. Patterns sort so that the prefixes of one type are
/// adjacent.
public record ResourcePattern(ResourceType type, String name, PatternType patternType)
    implements Comparable<ResourcePattern> {

  /// As a literal name: all resources of the type.
  public static final String WILDCARD = "*";

  public static ResourcePattern literal(ResourceType type, String name) {
    return new ResourcePattern(type, name, PatternType.LITERAL);
  }

  public static ResourcePattern prefixed(ResourceType type, String prefix) {
    return new ResourcePattern(type, prefix, PatternType.PREFIXED);
  }

  /// Whether the resource is among them.
  public boolean covers(Resource resource) {
    return type == resource.type()
        && (patternType == PatternType.PREFIXED
            ? resource.name().startsWith(name)
            : isWildcard() || resource.name().equals(name));
  }

  /// Whether all resources of the other pattern are among them.
  boolean includes(ResourcePattern other) {
    return type == other.type
        && (patternType == PatternType.PREFIXED
            ? !other.isWildcard() && other.name.startsWith(name)
            : isWildcard() || equals(other));
  }

  private boolean isWildcard() {
    return patternType == PatternType.LITERAL && name.equals(WILDCARD);
  }

  @Override
  public int compareTo(ResourcePattern other) {
    int order = type.compareTo(other.type);
    order = order != 0 ? order : patternType.compareTo(other.patternType);
    return order != 0 ? order : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return type + ":" + patternType + ":" + name;
  }
}
