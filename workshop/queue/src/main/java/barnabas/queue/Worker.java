package barnabas.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The JVM that runs the tests of one module. Each line of its standard input has the selectors of
/// a [Job]. It answers with [Event]s on its standard output, among whatever the tests print.
public final class Worker implements TestExecutionListener {
  /// A test method that takes at least this long is listed with its duration in the module's
  /// output.
  private static final double NOTED_SECONDS_MIN = 2;

  private final PrintStream out = System.out;
  private final Map<String, Clocks> began = new ConcurrentHashMap<>();
  private final Map<String, AtomicInteger> testCounts = new ConcurrentHashMap<>();

  private Worker() {}

  /// @param args a JUnit tag expression, such as `slow & !sql`
  public static void main(String[] args) throws IOException {
    // JUnit lets an OutOfMemoryError pass. Threads that the test has left would keep the JVM alive,
    // and the queue would wait for the job's end forever.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, cause) -> {
              try {
                cause.printStackTrace();
              } finally {
                Runtime.getRuntime().halt(1);
              }
            });
    var jobs = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    // A test that reads the standard input must not take the next job.
    System.setIn(InputStream.nullInputStream());
    var worker = new Worker();
    Launcher launcher = LauncherFactory.create();
    for (String line = jobs.readLine(); line != null; line = jobs.readLine()) {
      List<String> selectors = List.of(line.split(" "));
      // By default, JUnit only warns about a test method that it can't run, such as a private
      // method. This setting turns the warning into a failure.
      var request =
          LauncherDiscoveryRequestBuilder.request()
              .configurationParameter(
                  "junit.platform.discovery.issue.severity.critical", "WARNING");
      selectors.forEach(each -> request.selectors(DiscoverySelectors.selectClass(classOf(each))));
      PostDiscoveryFilter methods = test -> FilterResult.includedIf(isSelected(test, selectors));
      launcher.execute(request.filters(TagFilter.includeTags(args[0]), methods).build(), worker);
      worker.send(new Event(Event.Kind.JOB_ENDED, "", ""));
    }
    // Exits explicitly, because threads that tests have left running would keep the JVM alive.
    System.exit(0);
  }

  /// The name of the top-level class in a selector, without a nested class or a method.
  static String classOf(String selector) {
    return selector.replaceFirst("[#$].*", "");
  }

  /// Methods are matched by their name alone, so that a selector needs no parameter types.
  private static boolean isSelected(TestDescriptor test, List<String> selectors) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return true;
    }
    String type = classOf(method.getClassName());
    return selectors.contains(type) || selectors.contains(type + "#" + method.getMethodName());
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    began.put(test.getUniqueId(), Clocks.now());
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    send(new Event(Event.Kind.SKIPPED, nameOf(test), reason));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String name = nameOf(test);
    Throwable cause = result.getThrowable().orElse(null);
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      String reason = cause == null ? "no reason given" : String.valueOf(cause.getMessage());
      send(new Event(Event.Kind.SKIPPED, name, reason.replaceFirst("^Assumption failed: ", "")));
    } else if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      reportFailure(test, cause);
    }
    Clocks used = Clocks.now().since(requireNonNull(began.remove(test.getUniqueId())));
    TestSource source = test.getSource().orElse(null);
    AtomicInteger count = testCounts.computeIfAbsent(classOf(name), _ -> new AtomicInteger());
    if (test.isTest()) {
      count.incrementAndGet();
    }
    if (source instanceof ClassSource && name.equals(classOf(name))) {
      send(new Event(Event.Kind.CLASS_ENDED, name, used + " " + count.getAndSet(0)));
    } else if (source instanceof MethodSource && used.seconds() >= NOTED_SECONDS_MIN) {
      out.println("seconds and CPU seconds: " + used + " " + name + " " + test.getDisplayName());
    }
  }

  /// Reports a failed test, even if printing its cause throws. JUnit ignores an exception from a
  /// listener, so the failure would otherwise be lost.
  private void reportFailure(TestIdentifier test, @Nullable Throwable cause) {
    String detail = test.getDisplayName();
    try {
      if (cause != null) {
        detail += ": " + cause;
        cause.printStackTrace(out);
      }
    } finally {
      send(new Event(Event.Kind.FAILED, nameOf(test), detail));
    }
  }

  private static String nameOf(TestIdentifier test) {
    TestSource source = test.getSource().orElse(null);
    return source instanceof MethodSource method
        ? method.getClassName() + "#" + method.getMethodName()
        : source instanceof ClassSource type ? type.getClassName() : test.getDisplayName();
  }

  private void send(Event event) {
    out.println(event.line());
    out.flush();
  }
}
