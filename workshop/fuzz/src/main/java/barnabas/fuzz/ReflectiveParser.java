package barnabas.fuzz;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Calls a non-public parser by reflection, so that it need not be made public for fuzzing.
final class ReflectiveParser {
  private final Method method;

  ReflectiveParser(String className, String name, Class<?>... parameters) {
    try {
      method = Class.forName(className).getDeclaredMethod(name, parameters);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the parser was moved or renamed", e);
    }
    method.setAccessible(true);
  }

  /// Whether it gives something other than null.
  ///
  /// @param refusals all that it may throw
  boolean understands(Set<Class<?>> refusals, Object... arguments) {
    return parse(refusals, arguments) != null;
  }

  /// Null after a refusal.
  @Nullable Object parse(Set<Class<?>> refusals, Object... arguments) {
    try {
      return method.invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() != null && refusals.contains(e.getCause().getClass())) {
        return null;
      }
      throw new IllegalStateException(method + " has failed", e);
    }
  }

  /// Calls the constructor with that many parameters.
  static Object create(String className, @Nullable Object... arguments) {
    try {
      var constructor =
          Stream.of(Class.forName(className).getDeclaredConstructors())
              .filter(each -> each.getParameterCount() == arguments.length)
              .findFirst()
              .orElseThrow();
      constructor.setAccessible(true);
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(className + " has failed", e);
    }
  }

  /// Calls a method whose parameters have exactly the arguments' classes.
  static @Nullable Object call(Object object, String name, Object... arguments) {
    try {
      Method method =
          object
              .getClass()
              .getDeclaredMethod(
                  name, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
      method.setAccessible(true);
      return method.invoke(object, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(name + " has failed", e);
    }
  }
}
