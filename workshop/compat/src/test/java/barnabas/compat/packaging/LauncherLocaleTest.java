package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.harness.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The broker recognizes a full disk by the C library's English message.
@Tag("slow")
final class LauncherLocaleTest {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "LC_ALL=C.UTF-8, C.UTF-8/",
    "LC_ALL=C.UTF-8 LANGUAGE=en_GB:de, C.UTF-8/en_GB:de",
    "LC_ALL=C.UTF-8 LANGUAGE=de, C.UTF-8/",
    "LC_CTYPE=C.UTF-8 LC_MESSAGES=de_DE.UTF-8, C.UTF-8/",
    "LC_CTYPE=C.UTF-8 LANG=fr_FR.UTF-8, C.UTF-8/",
    "LANG=C.UTF-8, /"
  })
  void messagesAreNotTranslated(String variables, String localeAndLanguage) {
    List<String> command = new ArrayList<>(List.of("env", "-i"));
    command.addAll(List.of(variables.split(" ", -1)));
    String launch = Checkout.ROOT.resolve("packaging/launch.sh").toAbsolutePath().toString();
    command.addAll(List.of("bash", "-c", ". \"$0\"; echo \"$LC_ALL/$LANGUAGE\"", launch));

    assertThat(Program.run(folder, "", command).output().lines()).endsWith(localeAndLanguage);
  }
}
