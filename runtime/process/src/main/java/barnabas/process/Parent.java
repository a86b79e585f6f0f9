package barnabas.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.process.Message.Kind;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// A child process's connection to the broker that started it. Shared by all threads.
public final class Parent {
  /// Option: `connect.dir` or `sql.dir`.
  public static final String DIRECTORY = "directory";

  /// Option of the installer: the folder with the worker's jars. Option of the SQL server: the
  /// folder with Flink's jars. Option of the worker: the folder with the built-in plugins.
  public static final String RUNTIME = "runtime";

  /// Option of the worker, and the header that has its value in each request that the broker passes
  /// on. Other users of the machine reach the worker's port, but lack this.
  public static final String TOKEN = "X-Barnabas-Token";

  private final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
  private final PrintStream out = System.out;
  private final List<Message> orders = new ArrayList<>();
  private volatile Consumer<Message> listener = _ -> {};

  private Parent() {}

  /// Reads the startup messages up to `BEGIN`. From then on this process exits when the broker
  /// does, for whatever reason.
  public static Parent listen() throws IOException {
    PasswordOptions.apply();
    var parent = new Parent();
    for (Message next = parent.read(); next.kind() != Kind.BEGIN; next = parent.read()) {
      parent.orders.add(next);
    }
    Thread.ofPlatform().name("parent").daemon().start(parent::endWithBroker);
    return parent;
  }

  /// @param hearer receives all later messages, and must not block
  public void onMessage(Consumer<Message> hearer) {
    this.listener = hearer;
  }

  /// The orders of one kind.
  public List<Message> orders(Kind kind) {
    return orders.stream().filter(each -> each.kind() == kind).toList();
  }

  /// The first fields of the orders of one kind.
  public List<String> all(Kind kind) {
    return orders(kind).stream().map(each -> each.field(0)).toList();
  }

  /// The second fields of the orders of one kind, by their first.
  public Map<String, String> pairs(Kind kind) {
    Map<String, String> pairs = new LinkedHashMap<>();
    orders(kind).forEach(each -> pairs.put(each.field(0), each.field(1)));
    return pairs;
  }

  public String option(String name) {
    return Objects.requireNonNull(pairs(Kind.OPTION).get(name), name);
  }

  public void send(Kind kind, String... fields) {
    out.print(Message.of(kind, fields).line());
    out.flush();
  }

  private Message read() throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new EOFException("the broker has exited");
    }
    return Message.parse(line);
  }

  private void endWithBroker() {
    try {
      while (true) {
        // The hearer may be set while this waits.
        Message next = read();
        listener.accept(next);
      }
    } catch (IOException _) {
      // Without its broker an orderly stop would wait in vain, beside the next broker's worker.
      Runtime.getRuntime().halt(1);
    }
  }
}
