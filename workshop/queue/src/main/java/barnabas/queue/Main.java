package barnabas.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// `Main LOGS TAGS [JVM OPTION...]`, in the repository's root: runs the compiled tests whose source
/// files the standard input lists, as far as they match a JUnit tag expression.
public final class Main {
  private Main() {}

  public static void main(String[] args)
      throws IOException, InterruptedException, ExecutionException {
    List<String> files = new String(System.in.readAllBytes(), UTF_8).lines().toList();
    var run =
        new TestRun(
            Path.of("").toAbsolutePath(),
            args[1],
            List.of(args).subList(2, args.length),
            new Results(Path.of(args[0]), System.out));
    System.exit(run.run(files, Runtime.getRuntime().availableProcessors()) ? 0 : 1);
  }
}
