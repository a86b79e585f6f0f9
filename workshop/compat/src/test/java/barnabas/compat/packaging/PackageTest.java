package barnabas.compat.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Checkout;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Makes the archive as a user does, and runs what is in it on a machine that has nothing else:
/// without a variable, from a folder with a space and a letter beyond ASCII.
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class PackageTest {

  private static final String MAKE_AND_RUN =
      """
      set -euo pipefail
      root=$1 address=127.0.0.1:$2
      BARNABAS_PACKAGE_QUICK=tar "$root"/barnabas package archive >packaging.log 2>&1
      mkdir 'Größe 1'
      tar -xf "$root"/target/package/barnabas-*-linux-*.tar -C 'Größe 1' --strip-components 1
      barnabas() { env -i "$PWD/Größe 1/bin/barnabas" "$@"; }
      test -s 'Größe 1/share/doc/docs/README.md'

      # Each setting that the file shows, in force, but those that name other hosts or need certificates.
      sed -E '/^# TLS, authentication/,/^$/d; s/^#([a-z.]+=)/\\1/; /^(advertised|controller)/d' 'Größe 1/config/server.properties' >settings
      exec 3< <(exec env -i "$PWD/Größe 1/bin/barnabas" start settings \\
        --override listeners=PLAINTEXT://$address --override metrics.listener= 2>&1)
      broker=$!
      trap 'kill $broker' EXIT
      while read -r line <&3 && [[ $line != 'stop '* ]]; do
        if [[ $line == *WARN* && $line != *' loop iteration took '* ]]; then echo "$line"; fi
      done
      grep -q broker.aot /proc/$broker/maps && echo 'with the start-up cache'

      for codec in gzip snappy lz4 zstd; do
        echo "grüße $codec" | barnabas produce greetings -z $codec -b $address 2>&1
      done
      barnabas consume greetings -b $address
      trap - EXIT
      kill $broker
      grep '^stop' <&3
      """;

  @TempDir Path folder;

  @Test
  void theArchiveRunsWhereverItIsUnpacked() throws IOException {
    Path script = Files.writeString(folder.resolve("script"), MAKE_AND_RUN);

    Program.Ended ended =
        Program.run(
            folder,
            "",
            List.of(
                "bash",
                script.toString(),
                Checkout.ROOT.toAbsolutePath().normalize().toString(),
                String.valueOf(Ports.free())));

    assertThat(ended.output().lines())
        .containsExactly(
            "with the start-up cache",
            "produce: created topic greetings",
            "1 record acknowledged",
            "1 record acknowledged",
            "1 record acknowledged",
            "1 record acknowledged",
            "grüße gzip",
            "grüße snappy",
            "grüße lz4",
            "grüße zstd",
            "stopping",
            "stopped");
    assertThat(ended.code()).isZero();
  }
}
