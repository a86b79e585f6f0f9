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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the real launcher under locales that people have. The commands stand in a script of UTF-8,
/// so that the locale of the tests themselves does not matter.
@Tag("slow")
class LauncherTest {

  private static final String ROUND_TRIP =
      """
      set -euo pipefail
      launcher=$1 address=127.0.0.1:$2
      mkdir Größe
      echo 'num.partitions=3' > Größe/settings
      export KAFKA_LOG_DIRS=$PWD/Größe/Daten
      exec 3< <(exec "$launcher" start Größe/settings --override logging.level=ERROR \\
        --override "listeners=PLAINTEXT://$address")
      trap "kill $!; cat <&3 >/dev/null" EXIT
      while read -r line <&3 && [[ $line != 'stop '* ]]; do :; done

      export BARNABAS_BOOTSTRAP_SERVER=$address
      echo 'naïve 東京' | "$launcher" produce t -k Zürich -H ort=Köln 2>&1
      "$launcher" consume t --key Zürich --format '%k %h %s\\n'
      echo *
      echo Größe/*
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"C", "POSIX", "C.UTF-8"})
  void textAndPathsAreUtf8WhateverTheLocale(String locale) throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(script, ROUND_TRIP);

    Program.Ended ended = run(locale, script);

    assertThat(ended.output().lines())
        .containsExactly(
            "produce: created topic t",
            "1 record acknowledged",
            "Zürich ort=Köln naïve 東京",
            "Größe script",
            "Größe/Daten Größe/settings");
    assertThat(ended.code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"produce t -k", "start --override", "start"})
  void bytesThatAreNotUtf8AreRefused(String command) throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(script, "\"$1\" " + command + " $'log.dirs=Z\\xfcrich' </dev/null");

    Program.Ended ended = run("C", script);

    assertThat(ended.output())
        .startsWith("barnabas: the argument 'log.dirs=Z\uFFFDrich' is not in UTF-8");
    assertThat(ended.code()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      KAFKA_HEAP_OPTS=-Xmx128m                                 | -XX:+UseSerialGC
      KAFKA_HEAP_OPTS=-Xmx1G                                   | -XX:+UseG1GC
      KAFKA_HEAP_OPTS='-Xmx1G -XX:+UseSerialGC'                | -XX:+UseSerialGC
      KAFKA_HEAP_OPTS='-Xmx1G -XX:-UseG1GC'                    | -XX:+UseSerialGC
      KAFKA_HEAP_OPTS='-Xmx1G -XX:MinHeapFreeRatio=50'         | -XX:MinHeapFreeRatio=50
      KAFKA_HEAP_OPTS='-Xmx1G -XX:InitialTenuringThreshold=4'  | -XX:InitialTenuringThreshold=4
      KAFKA_HEAP_OPTS=-XX:+UseZGC                              | -XX:+UseZGC
      KAFKA_HEAP_OPTS=-Xmx32m                                  | -XX:MaxHeapSize=33554432
      KAFKA_HEAP_OPTS=-Xms64m                                  | -XX:InitialHeapSize=67108864
      KAFKA_HEAP_OPTS=-Xms256m                                 | -XX:InitialHeapSize=268435456
      KAFKA_HEAP_OPTS='-XX:MaxRAM=1g -XX:MaxRAMPercentage=50'  | -XX:MaxHeapSize=536870912
      KAFKA_HEAP_OPTS=$'"-Xmx256m -Xms256m"\\r'                | -XX:MaxHeapSize=268435456
      KAFKA_HEAP_OPTS=-Xmx32768k                               | -XX:MaxHeapSize=33554432
      KAFKA_HEAP_OPTS=-XX:MaxHeapSize=33554432                 | -XX:MaxHeapSize=33554432
      _JAVA_OPTIONS=-XX:+UseG1GC                               | -XX:+UseG1GC
      JAVA_TOOL_OPTIONS=-XX:+UseG1GC                           | -XX:+UseG1GC
      """)
  void theUsersOptionsForTheJvmReplaceOurs(String variable, String flag) throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script, variable + " BARNABAS_OPTS=-XX:+PrintCommandLineFlags \"$1\" start --help");

    Program.Ended ended = run("C", script);

    assertThat(ended.output()).contains(flag);
    assertThat(ended.code()).isZero();
  }

  @Test
  void aSecondStartNamesTheFirstAndHowToRunBoth() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        exec 3< <(exec "$1" start --port "$2" --override logging.level=ERROR)
        first=$!
        trap "kill $first; cat <&3 >/dev/null" EXIT
        while read -r line <&3 && [[ $line != 'stop '* ]]; do :; done
        "$1" start --port "$2" 2>&1 | sed "s/process $first/process FIRST/; s/:$2/:PORT/"
        echo "exit code ${PIPESTATUS[0]}"
        "$1" help topics | grep Usage
        """);

    assertThat(run("C", script).output())
        .contains(
            "cannot listen at 127.0.0.1:PORT",
            "a broker is running already (process FIRST)",
            "--port PORT --override log.dirs=FOLDER",
            "exit code 75",
            "Usage: ./barnabas topics");
  }

  @Test
  void aStartPrintsItsSizes() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        export KAFKA_HEAP_OPTS='-Xmx1g -XX:MaxDirectMemorySize=600m'
        exec 3< <(exec "$1" start --port "$2" --override log.cache.bytes=20971520)
        trap "kill $!; cat <&3 >/dev/null" EXIT
        while read -r line <&3 && [[ $line != 'stop '* ]]; do echo "$line"; done
        """);

    assertThat(run("C", script).output())
        .contains("uses up to  heap 1024 MiB, write cache 20 MiB, requests 128 MiB");
  }

  @Test
  void theFirstZstdBatchLinksNoForeignFunctions() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        exec 3< <(BARNABAS_OPTS=-Xlog:class+load:file=broker exec "$1" start --port "$2" 2>&1)
        trap "kill $!; cat <&3" EXIT
        while read -r line <&3 && [[ $line != 'stop '* ]]; do :; done
        echo a | BARNABAS_OPTS=-Xlog:class+load:file=tool "$1" produce t -z zstd -b "127.0.0.1:$2" 2>&1
        """);

    assertThat(run("C", script).output()).contains("1 record acknowledged");
    for (String log : List.of("broker", "tool")) {
      assertThat(Files.readAllLines(folder.resolve(log)))
          .filteredOn(line -> line.contains("luben.zstd."))
          .isNotEmpty()
          .noneMatch(line -> line.contains("ZstdBinding"));
    }
  }

  @Test
  void aRequestBeyondTheDirectMemoryClosesOnlyItsConnection() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        export KAFKA_HEAP_OPTS='-XX:MaxDirectMemorySize=48m'
        exec 3< <(exec "$1" start --port "$2" 2>&1)
        trap "kill $!; cat <&3" EXIT
        while read -r line <&3 && [[ $line != 'stop '* ]]; do :; done
        (printf '\\4\\0\\0\\0' && head -c 64M /dev/zero) >"/dev/tcp/127.0.0.1/$2"
        echo a | "$1" produce t --bootstrap-server "127.0.0.1:$2" 2>&1
        """);

    assertThat(run("C", script).output())
        .contains("the request has 67108864 bytes, more than is free", "1 record acknowledged");
  }

  @Test
  void securityOptionsAreTakenFromKafkaOpts() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        export KAFKA_OPTS='-Dcom.sun.net.ssl.checkRevocation=true -Djavax.net.ssl.trustStorePassword=hunter2'
        KAFKA_OPTS+=' -Dhttps.proxyHost=127.0.0.1 -Dhttp.nonProxyHosts="*.test|a" -Dhttps.proxyPassword=hunter2'
        BARNABAS_OPTS=-XshowSettings:properties "$1" start --help 2>&1
        """);

    assertThat(run("C", script).output())
        .contains("checkRevocation = true", "proxyHost = 127.0.0.1", "nonProxyHosts = *.test|a")
        .doesNotContain("hunter2");
  }

  @Test
  void toolsAndChecksDoNotLoadTheBrokersAgent() throws Exception {
    Path script = folder.resolve("script");
    Files.writeString(
        script,
        """
        export BARNABAS_OPTS='-javaagent:missing.jar=7071:rules.yaml -Dcom.sun.management.jmxremote.port=none'
        "$1" topics --help && "$1" start --check --port "$2" --override log.dirs="$0-data"
        """);

    assertThat(run("C", script).code()).isZero();
  }

  private Program.Ended run(String locale, Path script) throws IOException {
    return Program.run(
        folder,
        "",
        List.of(
            "env",
            "LC_ALL=" + locale,
            "bash",
            script.toString(),
            Checkout.LAUNCHER.toAbsolutePath().normalize().toString(),
            String.valueOf(Ports.free())));
  }
}
