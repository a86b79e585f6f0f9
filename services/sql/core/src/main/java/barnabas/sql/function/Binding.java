package barnabas.sql.function;

import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.List;

/// A function signature resolved to the types of one call.
///
/// @param type the result type
record Binding(String name, List<Argument> arguments, List<SqlType> parameters, SqlType type) {

  Binding giving(SqlType result) {
    return new Binding(name, arguments, parameters, result);
  }

  /// The value of an argument that has to be a literal.
  Object literal(int index) {
    Object constant = arguments.get(index).constant();
    if (constant == null) {
      throw SqlRefusal.invalid("Argument " + (index + 1) + " of " + name + " must be a literal.");
    }
    return constant;
  }
}
