package barnabas.sim.ports;

import static java.lang.constant.ConstantDescs.CD_List;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reloads modules with one method that does nothing, or returns false, its argument, an empty
/// list, null or 0.
public final class Mutant extends ClassLoader {
  private final String type;
  private final String method;
  private final List<String> modules;

  /// @param modules the packages below `barnabas` to reload; none for all
  public Mutant(String type, String method, String... modules) {
    super(Mutant.class.getClassLoader());
    this.type = "barnabas." + type;
    this.modules = List.of(modules);
    this.method = method;
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!isReloaded(name)) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      byte[] bytes = name.equals(type) ? mutate(in.readAllBytes()) : in.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private boolean isReloaded(String name) {
    return modules.isEmpty()
        ? name.startsWith("barnabas.")
        : modules.stream().anyMatch(module -> name.startsWith("barnabas." + module + "."));
  }

  /// Copies records and enums into this loader's classes. Other values must be shared with it.
  public Object adopt(Object value) throws ReflectiveOperationException {
    if (value instanceof Enum<?> constant) {
      return loadClass(constant.getDeclaringClass().getName())
          .getEnumConstants()[constant.ordinal()];
    }
    if (!value.getClass().isRecord()) {
      return value;
    }
    List<Object> parts = new ArrayList<>();
    for (var component : value.getClass().getRecordComponents()) {
      var accessor = component.getAccessor();
      accessor.setAccessible(true);
      parts.add(adopt(accessor.invoke(value)));
    }
    return create(value.getClass(), parts.toArray());
  }

  /// An instance of this loader's copy of a class with one constructor.
  public Object create(Class<?> original, Object... arguments) throws ReflectiveOperationException {
    var constructor = loadClass(original.getName()).getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(arguments);
  }

  /// Whether a method of such an instance fails an assertion.
  public static boolean fails(Object target, String name, Object... arguments)
      throws ReflectiveOperationException {
    var called =
        Stream.of(target.getClass().getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    called.setAccessible(true);
    try {
      called.invoke(target, arguments);
      return false;
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof AssertionError) {
        return true;
      }
      throw thrown;
    }
  }

  private byte[] mutate(byte[] bytes) {
    return ClassFile.of()
        .transformClass(
            ClassFile.of().parse(bytes),
            (builder, element) -> {
              if (element instanceof MethodModel each && each.methodName().equalsString(method)) {
                builder.withMethodBody(
                    each.methodName(),
                    each.methodType(),
                    each.flags().flagsMask(),
                    code -> doNothing(code, each.methodTypeSymbol()));
              } else {
                builder.with(element);
              }
            });
  }

  private static void doNothing(CodeBuilder code, MethodTypeDesc type) {
    TypeKind result = TypeKind.from(type.returnType());
    int parameters = type.parameterCount();
    if (result == TypeKind.VOID) {
      code.return_();
    } else if (type.returnType().equals(CD_List)
        && (parameters == 0 || !type.parameterType(0).equals(CD_List))) {
      code.invokestatic(CD_List, "of", MethodTypeDesc.of(CD_List), true).areturn();
    } else if (result == TypeKind.BOOLEAN) {
      code.iconst_0().ireturn();
    } else if (parameters == 0 && result == TypeKind.REFERENCE) {
      code.aconst_null().areturn();
    } else if (result == TypeKind.LONG
        && (parameters == 0 || !type.parameterType(0).isPrimitive())) {
      code.lconst_0().lreturn();
    } else {
      code.loadLocal(result, code.parameterSlot(0)).return_(result);
    }
  }
}
