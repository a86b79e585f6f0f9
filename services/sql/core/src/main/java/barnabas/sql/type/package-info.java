/// SQL's types and their values. Everything here is immutable.
@org.jspecify.annotations.NullMarked
package barnabas.sql.type;
