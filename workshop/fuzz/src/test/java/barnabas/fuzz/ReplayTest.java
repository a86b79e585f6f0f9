package barnabas.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.File;
import java.nio.file.Files;
import java.util.Objects;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ReplayTest {
  @ParameterizedTest
  @EnumSource
  void seedsAreUnderstoodAndFoundInputsBreakNoPromise(Targets name) throws Exception {
    Target target = name.load();
    File[] found = Objects.requireNonNullElse(name.found().toFile().listFiles(), new File[0]);

    assertThat(target.seeds())
        .isNotEmpty()
        .allSatisfy((ThrowingConsumer<byte[]>) seed -> assertThat(target.run(seed)).isTrue());
    assertThat(found)
        .allSatisfy(
            file ->
                assertThatCode(() -> target.run(Files.readAllBytes(file.toPath())))
                    .doesNotThrowAnyException());
  }
}
