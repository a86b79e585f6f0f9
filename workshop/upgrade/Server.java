package barnabas.host;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Replaces the internal class with which the client's tests of earlier releases start their
/// broker. Starts today's broker in a process of its own, so that the client can be of any release.
public record Server(Process process, List<String> listeners) {

  public static Server start(Map<String, String> settings, Consumer<String> onFailure)
      throws IOException, InterruptedException {
    int port = Integer.getInteger("broker.port");
    String listener = "PLAINTEXT://127.0.0.1:" + port;
    settings.put("listeners", listener);
    settings.put("schema.registry.listener", "off");
    var builder = new ProcessBuilder(System.getProperty("broker.launcher"), "start");
    settings.forEach(
        (key, value) -> builder.command().addAll(List.of("--override", key + "=" + value)));
    Process process = builder.inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    while (process.isAlive()) {
      try (var _ = new Socket("127.0.0.1", port)) {
        return new Server(process, List.of(listener));
      } catch (ConnectException _) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    throw new IOException("the broker did not start");
  }

  public void stop() {
    process.destroy();
    process.onExit().join();
  }
}
