package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.process.PasswordOptions;
import barnabas.process.SqlStartup;
import barnabas.sql.engine.Signal;
import barnabas.sql.udf.FunctionJars;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.util.FileUtils;
import org.apache.flink.util.function.RunnableWithException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point of the Flink process. It reads [Signal]s from standard input, replies on
/// standard output and logs to standard error. It halts as soon as its input ends, for any reason.
public final class Main {
  private static final Logger LOG = LoggerFactory.getLogger(Main.class);

  /// Referenced so that garbage collection does not close its file.
  @SuppressWarnings("UnusedVariable")
  private static @Nullable FileLock lock;

  private Main() {}

  public static void main(String[] arguments) {
    PasswordOptions.apply();
    PrintStream out = System.out;
    System.setOut(System.err);
    Consumer<Signal> server =
        signal -> {
          byte[] line = signal.line().getBytes(UTF_8);
          out.write(line, 0, line.length);
          out.flush();
        };
    try (var in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      Signal begin = read(in);
      Runs runs = begin(Path.of(begin.text(0)), begin.settings(1), begin.settings(2), server);
      if (System.getProperty(SqlStartup.EXTENSIONS) instanceof String folder) {
        FunctionJars.install(Path.of(folder));
      }
      while (true) {
        runs.execute(read(in));
      }
    } catch (IOException | RuntimeException e) {
      giveUp(e);
    }
  }

  /// Returns at once. The jobs wait for the directory and the cluster.
  static Runs begin(
      Path directory,
      Map<String, String> client,
      Map<String, String> flink,
      Consumer<Signal> server) {
    Configuration configuration = Configurations.of(directory, flink);
    var cluster = new CompletableFuture<Flink>();
    var runs = new Runs(configuration, client, cluster, server);
    Heartbeat.start(cluster, server);
    inThread(
        "start",
        () -> {
          occupy(directory);
          if (Configurations.isRemote(flink)) {
            cluster.complete(new RemoteFlink(configuration));
          } else {
            inThread("rocksdb", () -> loadRocks(directory.resolve("tmp")));
            cluster.complete(new LocalFlink(configuration));
          }
        });
    return runs;
  }

  static void giveUp(Throwable failure) {
    LOG.debug("halting the process", failure);
    System.err.println("Ending, because of: " + RootCauses.of(failure));
    halt(1);
  }

  /// `Runtime.halt` would run RocksDB's static destructors, and crash a compaction in progress.
  @SuppressWarnings("restricted")
  private static void halt(int code) {
    try {
      Linker linker = Linker.nativeLinker();
      linker
          .downcallHandle(
              linker.defaultLookup().findOrThrow("_exit"),
              FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
          .invokeExact(code);
    } catch (Throwable e) {
      LOG.debug("cannot call _exit", e);
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static Signal read(BufferedReader in) throws IOException {
    String line = in.readLine();
    Signal signal = line == null ? null : Signal.parse(line);
    if (signal == null) {
      // An orderly stop would keep the next process from the directory, and gain nothing.
      halt(0);
    }
    return requireNonNull(signal);
  }

  /// Checkpoints have the users' data, so the directory is closed to other users of the machine.
  private static void occupy(Path directory) throws IOException {
    Path temporary = Files.createDirectories(directory.resolve("tmp"));
    FileChannel file =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    lock = file.tryLock();
    if (lock == null) {
      LOG.warn("queries are waiting, because another Flink process is using {}", directory);
      lock = file.lock();
    }
    empty(temporary);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
  }

  /// A flight recording that the JVM's options have begun is in a folder that ends with its pid.
  private static void empty(Path temporary) throws IOException {
    String recording = "\\d{4}(_\\d\\d){5}_" + ProcessHandle.current().pid();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(temporary)) {
      for (Path file : files) {
        if (!file.getFileName().toString().matches(recording)) {
          FileUtils.deleteFileOrDirectory(file.toFile());
        }
      }
    }
  }

  /// Beside the start of the cluster, and not in that of the first job.
  private static void loadRocks(Path temporary) throws IOException {
    NativeLibraryLoader.getInstance().loadLibrary(temporary.toString());
  }

  private static void inThread(String name, RunnableWithException action) {
    Thread.ofPlatform()
        .name(name)
        .daemon()
        .start(
            () -> {
              try {
                action.run();
              } catch (Exception | LinkageError e) {
                giveUp(e);
              }
            });
  }
}
