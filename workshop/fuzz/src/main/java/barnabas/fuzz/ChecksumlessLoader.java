package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;

/// A class loader that makes every CRC-32C in Barnabas return the same value. Checksums would
/// reject almost all of a fuzzer's inputs, but they do not stop deliberately crafted ones.
final class ChecksumlessLoader extends ClassLoader {
  private static final String CRC = "java/util/zip/CRC32C";

  /// "CRC!", easy to see in an input. Not 0, which would make unwritten space valid.
  private static final long CHECKSUM = 0x4352_4321;

  ChecksumlessLoader() {
    super(Target.class.getClassLoader());
    setDefaultAssertionStatus(true);
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("barnabas.") || name.equals(Target.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded != null ? loaded : findClass(name);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = rewritten(in.readAllBytes());
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private static byte[] rewritten(byte[] bytes) {
    if (!new String(bytes, ISO_8859_1).contains(CRC)) {
      return bytes;
    }
    ClassFile files = ClassFile.of();
    return files.transformClass(
        files.parse(bytes), ClassTransform.transformingMethodBodies(ChecksumlessLoader::rewrite));
  }

  private static void rewrite(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeInstruction call
        && call.owner().asInternalName().equals(CRC)
        && call.name().equalsString("getValue")) {
      code.pop().loadConstant(CHECKSUM);
    } else {
      code.with(element);
    }
  }
}
