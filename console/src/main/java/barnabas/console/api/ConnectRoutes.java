package barnabas.console.api;

import barnabas.admin.queues.ChangeTopics;
import barnabas.admin.queues.DeadLetterTopic;
import barnabas.admin.queues.SinkDefaults;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.connect.ConnectorDefaults;
import barnabas.console.http.Call;
import barnabas.console.http.Route.Confirmation;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The routes for connectors, which forward to this node's worker. The worker sees the broker's
/// address, so the permissions are checked here too.
record ConnectRoutes(ServiceClient services) {
  private static final int ATTEMPTS_MAX = 120;
  private static final long RETRY_MS = 250;

  /// @param state of the worker: `running`, `starting`, `installing`, `failed`, `idle` without
  ///   plugins, or `disabled`
  record Connectors(String state, String reason, List<ConnectorRow> connectors) {}

  /// @param error the stack trace of a failure
  record ConnectorRow(
      String name,
      String type,
      String state,
      String worker,
      @Nullable String error,
      List<TaskRow> tasks,
      Map<String, String> settings) {}

  record TaskRow(int id, String state, String worker, @Nullable String error) {}

  record Plugins(List<Plugin> plugins) {}

  record Plugin(String className, String type, String version) {}

  /// They include `connector.class`.
  ///
  /// @param deadLetters for a sink: whether to add the dead-letter settings of `connect add`
  /// @param force whether a new connector continues at the offsets of a removed one of its name, or
  ///   without such offsets writes a snapshot into topics that have records
  record ConnectorSettings(
      Map<String, String> settings, @Nullable Boolean deadLetters, @Nullable Boolean force) {}

  record ConnectorForm(List<FormField> fields) {}

  /// A setting's definition, and the errors of its given value.
  record FormField(
      String name,
      String label,
      String type,
      String group,
      String importance,
      boolean required,
      boolean visible,
      @Nullable String defaultValue,
      String documentation,
      List<String> choices,
      List<String> errors) {}

  record ConnectorAction(Kind action) {}

  enum Kind {
    PAUSE,
    RESUME,
    /// With all its tasks.
    RESTART
  }

  void addTo(Routes routes) {
    routes.reads(
        "GET connectors",
        "Lists the connectors with their tasks and errors.",
        Connectors.class,
        this::list);
    routes.reads(
        "GET connectors/{connector}/figures",
        "Gives a connector's rate, lag and dead letters.",
        ConnectorFigures.class,
        ConnectorFigures::of);
    routes.changes(
        "PUT connectors/{connector}",
        "Creates or changes a connector.",
        ConnectorSettings.class,
        this::put);
    routes.changes(
        "POST connectors/{connector}/actions",
        "Pauses, resumes or restarts a connector.",
        ConnectorAction.class,
        this::act);
    routes.changes(
        "DELETE connectors/{connector}",
        "Deletes a connector.",
        Confirmation.class,
        (call, confirmation) ->
            change(
                call,
                "DELETE",
                "/connectors/"
                    + ServiceClient.segment(call.confirmed("connector", confirmation.confirm())),
                null));
    routes.reads(
        "GET connector-plugins",
        "Lists the installed connector classes.",
        Plugins.class,
        this::plugins);
    routes.changes(
        "POST connector-plugins/validate",
        "Describes a connector's settings, and checks the given values.",
        ConnectorSettings.class,
        ConnectorForm.class,
        this::validate);
  }

  private Connectors list(Call call) throws IOException, InterruptedException {
    ConnectWorker worker = worker(call.user());
    List<ConnectorRow> rows = new ArrayList<>();
    if (worker.state().equals("running")) {
      services
          .call(call.user(), "GET", worker.url() + "/connectors?expand=status&expand=info", null)
          .forEach(each -> rows.add(row(each)));
      rows.sort(Comparator.comparing(ConnectorRow::name));
    }
    return new Connectors(worker.state(), worker.reason(), rows);
  }

  private void put(Call call, ConnectorSettings given) throws IOException, InterruptedException {
    call.user().require(Operation.ALTER_CONFIGS, Resource.CLUSTER);
    String name = call.path("connector");
    String path = connector(call);
    Map<String, String> stored =
        list(call).connectors().stream()
            .filter(row -> row.name().equals(name.strip()))
            .map(ConnectorRow::settings)
            .findAny()
            .orElse(Map.of());
    Map<String, String> settings = new TreeMap<>(given.settings);
    if (Boolean.TRUE.equals(given.deadLetters)) {
      SinkDefaults.addDeadLetters(settings, name);
    }
    if (ConnectorDefaults.undecided(settings, stored) instanceof String reason) {
      throw ApiError.invalid("Refused: " + reason + ".");
    }
    if (stored.isEmpty()
        && ConnectorDefaults.addsTruncates(settings)
        && new ChangeTopics(call.admin(), settings).whyNoTruncates() instanceof String reason) {
      throw ApiError.invalid("Refused: " + reason + ".");
    }
    DeadLetterTopic.create(call.admin(), settings, stored);
    if (stored.isEmpty() && !Boolean.TRUE.equals(given.force)) {
      create(call, path, settings);
    } else {
      change(call, "PUT", path + "/config", settings);
    }
  }

  /// Connect shows offsets only for a connector that exists, so the connector is created stopped.
  private void create(Call call, String path, Map<String, String> settings)
      throws IOException, InterruptedException {
    String name = call.path("connector");
    String staleRows =
        ConnectorDefaults.isDebeziumSource(settings)
            ? new ChangeTopics(call.admin(), settings).whyStaleRows()
            : null;
    change(
        call,
        "POST",
        "/connectors",
        Map.of("name", name, "config", settings, "initial_state", "STOPPED"));
    try {
      if (!afterRebalance(call, "GET", path + "/offsets").path("offsets").isEmpty()) {
        throw ApiError.needsForce(
            List.of(
                "a removed connector named %s has left offsets, and this one would skip the records before them; another name avoids that"
                    .formatted(name)));
      } else if (staleRows != null) {
        throw ApiError.needsForce(List.of(staleRows));
      }
    } catch (ApiError e) {
      afterRebalance(call, "DELETE", path);
      throw e;
    }
    afterRebalance(call, "PUT", path + "/resume");
  }

  /// A new connector makes the workers rebalance, during which they answer with the status 409.
  private JsonNode afterRebalance(Call call, String method, String path)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return change(call, method, path, null);
      } catch (ApiError e) {
        if (e.status() != 409 || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        call.admin().pause(RETRY_MS);
      }
    }
  }

  private static ConnectorRow row(JsonNode json) {
    JsonNode status = json.path("status");
    JsonNode connector = status.path("connector");
    Map<String, String> settings = new TreeMap<>();
    json.path("info")
        .path("config")
        .forEachEntry((key, value) -> settings.put(key, value.asText()));
    return new ConnectorRow(
        status.path("name").asText(),
        status.path("type").asText(),
        connector.path("state").asText(),
        connector.path("worker_id").asText(),
        connector.path("trace").textValue(),
        status
            .path("tasks")
            .valueStream()
            .map(
                task ->
                    new TaskRow(
                        task.path("id").asInt(),
                        task.path("state").asText(),
                        task.path("worker_id").asText(),
                        task.path("trace").textValue()))
            .toList(),
        settings);
  }

  private Plugins plugins(Call call) throws IOException, InterruptedException {
    return new Plugins(
        services
            .call(call.user(), "GET", url(call.user()) + "/connector-plugins", null)
            .valueStream()
            .map(
                each ->
                    new Plugin(
                        each.path("class").asText(),
                        each.path("type").asText(),
                        each.path("version").asText()))
            .toList());
  }

  private ConnectorForm validate(Call call, ConnectorSettings given)
      throws IOException, InterruptedException {
    String plugin = given.settings.get("connector.class");
    if (plugin == null) {
      throw ApiError.invalid("The setting connector.class is required.");
    }
    JsonNode result =
        change(
            call,
            "PUT",
            "/connector-plugins/" + ServiceClient.segment(plugin) + "/config/validate",
            given.settings);
    return new ConnectorForm(
        result.path("configs").valueStream().map(ConnectRoutes::field).toList());
  }

  private static FormField field(JsonNode json) {
    JsonNode definition = json.path("definition");
    JsonNode value = json.path("value");
    String name = definition.path("name").asText(value.path("name").asText());
    return new FormField(
        name,
        definition.path("display_name").asText(name),
        definition.path("type").asText("STRING"),
        definition.path("group").asText(""),
        definition.path("importance").asText("LOW"),
        definition.path("required").asBoolean(),
        value.path("visible").asBoolean(true),
        definition.path("default_value").textValue(),
        definition.path("documentation").asText(""),
        value.path("recommended_values").valueStream().map(JsonNode::asText).toList(),
        value.path("errors").valueStream().map(JsonNode::asText).toList());
  }

  private void act(Call call, ConnectorAction given) throws IOException, InterruptedException {
    switch (given.action) {
      case PAUSE -> change(call, "PUT", connector(call) + "/pause", null);
      case RESUME -> change(call, "PUT", connector(call) + "/resume", null);
      case RESTART -> change(call, "POST", connector(call) + "/restart?includeTasks=true", null);
    }
  }

  private JsonNode change(Call call, String method, String path, @Nullable Object body)
      throws IOException, InterruptedException {
    call.user().require(Operation.ALTER_CONFIGS, Resource.CLUSTER);
    return services.call(call.user(), method, url(call.user()) + path, body);
  }

  private static String connector(Call call) {
    return "/connectors/" + ServiceClient.segment(call.path("connector"));
  }

  private static String url(User user) {
    ConnectWorker worker = worker(user);
    if (worker.url().isEmpty()) {
      throw ApiError.unavailable(
          ("Kafka Connect is " + worker.state() + ". " + worker.reason()).strip());
    }
    return worker.url();
  }

  private static ConnectWorker worker(User user) {
    user.require(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
    // Another node's worker may name a loopback port, which must not get the user's password.
    Topology.Broker own =
        ServiceClient.brokers(user).stream()
            .filter(broker -> broker.id() == user.clients().nodeId())
            .findFirst()
            .orElseThrow(
                () -> ApiError.unavailable("This node is fenced. Use another node's console."));
    ConnectWorker worker =
        user.admin().probe(own.id(), own.address(), NodeAdmin::describe).connectWorker();
    return worker == null ? ConnectWorker.DEFAULT.withState("disabled") : worker;
  }
}
