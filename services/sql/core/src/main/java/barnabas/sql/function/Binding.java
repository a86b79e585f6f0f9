package barnabas.sql.function;

import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.List;

/// A signature with the types of one call.
///
/// @param type of the result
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
