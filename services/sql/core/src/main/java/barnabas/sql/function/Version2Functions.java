package barnabas.sql.function;

/// Functions that have fewer overloads in versions 1 and 2 of the SQL language. A statement stored
/// with such a version must be one that earlier releases can plan.
final class Version2Functions {
  static final FunctionCatalog CATALOG = new FunctionCatalog("OTHER");

  static {
    CollectionFunctions.elt(CATALOG);
    CollectionFunctions.field(CATALOG);
  }

  private Version2Functions() {}
}
