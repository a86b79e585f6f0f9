package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.NodeAdmin;
import barnabas.host.node.Release;
import barnabas.tools.connection.NodeSnapshot;
import barnabas.wire.ErrorCode;
import barnabas.wire.RestartNodeResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A method of restarting a node. Failures are thrown as [ToolFailure].
sealed interface Restarter {

  /// The release that the node will run after the restart. Changes nothing.
  String target(NodeSnapshot node);

  /// Returns once the node is certain to stop, or has stopped.
  void restart(NodeSnapshot node);

  /// The node restarts itself into the release that is installed on its host.
  record SelfRestart() implements Restarter {
    @Override
    public String target(NodeSnapshot node) {
      return ask(node, true).release();
    }

    @Override
    public void restart(NodeSnapshot node) {
      ask(node, false);
    }

    private RestartNodeResponse ask(NodeSnapshot node, boolean validateOnly) {
      String refusal = "node " + node.id() + " can't restart itself: ";
      if (!node.supportsDescribeNode()) {
        throw new ToolFailure(refusal + "its release is too old for that; use --run COMMAND");
      }
      // A node may stop before its response is sent. Its start time shows whether it restarted.
      List<ErrorCode> harmless = validateOnly ? List.of() : List.of(ErrorCode.NETWORK_EXCEPTION);
      try {
        return node.admin()
            .probe(
                BlockingAdmin.unless(
                    harmless,
                    RestartNodeResponse.DEFAULT,
                    (one, reply) ->
                        new NodeAdmin(one, node.id(), node.address())
                            .restart(node.startedMs(), validateOnly, reply)));
      } catch (ToolFailure e) {
        throw new ToolFailure(e.code(), refusal + e.getMessage());
      }
    }
  }

  /// The operator's shell command restarts the node. The release that it installs is unknown, and
  /// is assumed to be this tool's.
  record ByCommand(String command, long timeoutMs) implements Restarter {
    @Override
    public String target(NodeSnapshot node) {
      return Release.RUNNING.name();
    }

    @Override
    public void restart(NodeSnapshot node) {
      String subject = "the command for node " + node.id();
      var shell = new ProcessBuilder("sh", "-c", command).inheritIO();
      shell.environment().put("NODE_ID", Integer.toString(node.id()));
      shell.environment().put("NODE_HOST", host(node));
      try {
        Process process = shell.start();
        if (!process.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) {
          // Killing it could leave a release half installed.
          throw new ToolFailure(
              subject + " has not ended, and is left running as process " + process.pid());
        }
        if (process.exitValue() != 0) {
          throw new ToolFailure(subject + " failed with exit code " + process.exitValue());
        }
      } catch (IOException e) {
        throw new ToolFailure(subject + " can't be run: " + e.getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ToolFailure("interrupted");
      }
    }

    /// The host name comes from the network, and must not become an option or a second shell word.
    private static String host(NodeSnapshot node) {
      String host = node.address().host();
      if (!host.matches("[\\w:][\\w.:%-]*")) {
        throw new ToolFailure(
            "node %d advertises '%s', which is not a host name".formatted(node.id(), host));
      }
      return host;
    }
  }
}
