package barnabas.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests, by inspecting the calls in the class file, that the codecs work with the library versions
/// of an application's kafka-clients, however old. Those are the ones in use inside a unit test.
class ApplicationsCodecsTest {

  private static final String ZSTD = "com/github/luben/zstd/";

  @Test
  void nothingIsCalledOfZstdThatItsVersionOf2021DoesNotHave() throws IOException {
    List<String> called = new ArrayList<>();
    try (var bytes = ZstdCodec.class.getResourceAsStream("ZstdCodec.class")) {
      ClassFile.of()
          .parse(bytes.readAllBytes())
          .constantPool()
          .forEach(
              entry -> {
                if (entry instanceof MemberRefEntry member
                    && member.owner().asInternalName().startsWith(ZSTD)) {
                  called.add(
                      member.owner().asInternalName().substring(ZSTD.length())
                          + member.name().stringValue()
                          + member.type().stringValue());
                }
              });
    }

    assertThat(called)
        .containsExactlyInAnyOrder(
            "util/Nativeload()V",
            "ZstdInputStreamNoFinalizer<init>(Ljava/io/InputStream;)V",
            "ZstdOutputStreamNoFinalizer<init>(Ljava/io/OutputStream;I)V");
  }
}
