package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of quorum recovery: [LostQuorum#play] must fail, with the matching assertion, in
/// a product that lacks one safeguard.
final class RecoverySafeguardsTest {

  @ParameterizedTest
  @CsvSource({
    "quorum.Transport, isSuperseded, old voters are fenced",
    "quorum.MetadataOpen$Opened, isFenced, the fence is stored",
    "quorum.Survivor, skip, terms are skipped",
    "metadata.image.RecoveredImage, skipEpochs, epochs are skipped",
    "metadata.image.RecoveredImage, skipProducerIds, producer ids are skipped",
    "broker.UnknownLogs, isUnknown, unknown logs are set aside"
  })
  void aMissingSafeguardIsNoticed(String type, String method, String assertion) throws Exception {
    Class<?> scenario =
        new Mutant("barnabas." + type, method).loadClass(LostQuorum.class.getName());

    assertThatThrownBy(() -> scenario.getMethod("play", long.class).invoke(null, 0L))
        .cause()
        .hasMessageContaining(assertion);
  }

  /// Reloads the modules from the quorum on, with one method that returns false or its argument.
  private static final class Mutant extends ClassLoader {
    private final String type;
    private final String method;

    Mutant(String type, String method) {
      super(Mutant.class.getClassLoader());
      this.type = type;
      this.method = method;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (Stream.of("quorum", "metadata", "replica", "coordinator", "broker")
          .noneMatch(module -> name.startsWith("barnabas." + module + "."))) {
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

    private byte[] mutate(byte[] bytes) {
      return ClassFile.of()
          .transformClass(
              ClassFile.of().parse(bytes),
              (builder, element) -> {
                if (element instanceof MethodModel each && each.methodName().equalsString(method)) {
                  TypeKind result = TypeKind.from(each.methodTypeSymbol().returnType());
                  builder.withMethodBody(
                      each.methodName(),
                      each.methodType(),
                      each.flags().flagsMask(),
                      code -> doNothing(code, result));
                } else {
                  builder.with(element);
                }
              });
    }

    private static void doNothing(CodeBuilder code, TypeKind result) {
      if (result == TypeKind.BOOLEAN) {
        code.iconst_0().ireturn();
      } else {
        code.loadLocal(result, code.parameterSlot(0)).return_(result);
      }
    }
  }
}
