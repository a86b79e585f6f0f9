package barnabas.broker.api.config;

import static barnabas.metadata.acl.Operation.ALTER_CONFIGS;
import static barnabas.metadata.acl.Operation.READ;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.SecurityUpdates;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.AlterConfigs.Operation;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import barnabas.world.Disk;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The config changes of one request, and each resource's result in request order. Owned by the
/// call that serves it.
final class ConfigChanges {
  /// The request has no timeout of its own.
  private static final int TIMEOUT_MS = 30_000;

  private final AdminContext parts;
  private final RequestContext context;
  private final List<AlterConfigs.Change> changes = new ArrayList<>();
  private final List<Asked> asked = new ArrayList<>();

  ConfigChanges(AdminContext parts, RequestContext context) {
    this.parts = parts;
    this.context = context;
  }

  /// Whether the client may change a resource. If not, the denial is recorded as its result.
  boolean admits(byte type, String name) {
    Resource resource = Authorizations.configured(type, name);
    boolean allowed = context.allows(ALTER_CONFIGS, resource);
    if (!allowed) {
      settle(type, name, new Verdict(resource.denied(), Resource.DENIED));
    }
    return allowed;
  }

  /// Adds an authorized resource of the request.
  ///
  /// @param operations null if one of them is unknown
  void add(byte type, String name, @Nullable List<Operation> operations) {
    ConfigResource.Kind kind = ConfigResource.Kind.of(type);
    String fault =
        kind == ConfigResource.Kind.BROKER && operations != null
            ? cordonFault(name, operations)
            : null;
    if (kind == null) {
      refuse(type, name, "Resources of type " + type + " have no configs here.");
    } else if (operations == null) {
      refuse(type, name, "Unknown config operation.");
    } else if (fault != null) {
      refuse(type, name, fault);
    } else if (kind == ConfigResource.Kind.TOPIC
        && operations.stream().anyMatch(each -> ConfigKey.isOfTable(each.key()))
        && !context.allows(READ, Resource.topic(name))) {
      settle(type, name, new Verdict(ErrorCode.TOPIC_AUTHORIZATION_FAILED, Resource.DENIED));
    } else if (kind == ConfigResource.Kind.CLIENT_METRICS
        && !Features.reached(parts.image(), Features.TELEMETRY_LEVEL)) {
      // An older controller could not decode the command.
      settle(type, name, Features.check(parts.image(), Features.TELEMETRY_LEVEL, "A subscription"));
    } else if (kind == ConfigResource.Kind.BROKER) {
      addBroker(type, name, operations.stream().map(this::toStore).toList());
    } else {
      accept(type, new ConfigResource(kind, name), operations);
    }
  }

  /// Only the broker itself can check its files. Kafka's client sends all changes to the active
  /// controller if it has `bootstrap.controllers`, so these are stored unchecked.
  private void addBroker(byte type, String name, List<Operation> operations) {
    var broker = new ConfigResource(ConfigResource.Kind.BROKER, name);
    boolean own = broker.equals(ConfigResource.broker(parts.nodeId()));
    boolean setsSecurity =
        operations.stream()
            .anyMatch(
                each ->
                    each.action() != AlterConfigs.ChangeKind.DELETE
                        && parts.configs().catalogue().isDynamicSecurity(each.key()));
    boolean reload = own && StoreReloads.isAll(parts.configs(), parts.image(), operations);
    var change = new AlterConfigs.Change(broker, reload ? List.of() : operations);
    Verdict verdict =
        AlterConfigs.checkForEarlierController(parts.configs(), parts.image(), change);
    if (setsSecurity && !own && !name.isEmpty() && !parts.onController()) {
      refuse(type, name, "Send TLS and SASL configs to the broker that they are for.");
    } else if (verdict.refused()) {
      settle(type, name, verdict);
    } else {
      accept(type, broker, change.operations());
    }
  }

  private void accept(byte type, ConfigResource resource, List<Operation> operations) {
    changes.add(new AlterConfigs.Change(resource, operations));
    asked.add(new Asked(type, resource.name(), null));
  }

  /// A listener's name becomes lower case, or its key would be unknown. The value of an unknown key
  /// is never used or shown and may be a password, so it is not stored.
  private Operation toStore(Operation operation) {
    String key = operation.key();
    if (key.startsWith(ConfigCatalogue.LISTENER_PREFIX)) {
      key = key.toLowerCase(Locale.ROOT);
    }
    boolean unknown = parts.configs().catalogue().broker(key) == null;
    return new Operation(
        key, operation.action(), unknown && operation.value() != null ? "" : operation.value());
  }

  /// Adds a resource whose result is already known.
  void settle(byte type, String name, Verdict refusal) {
    asked.add(new Asked(type, name, refusal));
  }

  /// Submits the changes to the controller, and passes on their results.
  void submit(boolean replaceAll, boolean validateOnly, Consumer<List<Altered>> done) {
    ConfigResource own = ConfigResource.broker(parts.nodeId());
    ConfigCatalogue catalogue = parts.configs().catalogue();
    Map<String, String> after =
        changes.stream()
            .filter(change -> change.resource().equals(own))
            .findFirst()
            .map(change -> AlterConfigs.preview(parts.configs(), parts.image(), change, replaceAll))
            .map(catalogue::dynamicSecurity)
            .orElse(null);
    Map<String, String> before = catalogue.dynamicSecurity(parts.image().configs(own));
    if (after == null || after.equals(before)) {
      store(replaceAll, validateOnly, done);
      return;
    }
    SecurityUpdates updates = parts.security().get();
    updates.check(
        before,
        after,
        fault ->
            resume(
                () -> {
                  if (!fault.isEmpty()) {
                    withdraw(own, fault);
                  }
                  store(
                      replaceAll,
                      validateOnly,
                      altered -> updates.whenApplied(() -> resume(() -> done.accept(altered))));
                }));
  }

  private void store(boolean replaceAll, boolean validateOnly, Consumer<List<Altered>> done) {
    var command = new AlterConfigs(changes, replaceAll, validateOnly);
    parts
        .controller()
        .submitIfAny(context, changes, command, TIMEOUT_MS, answer -> done.accept(altered(answer)));
  }

  /// Callable on any thread.
  private void resume(Runnable step) {
    parts.controller().loop().post(() -> context.step(step));
  }

  private void withdraw(ConfigResource broker, String fault) {
    changes.removeIf(change -> change.resource().equals(broker));
    var refusal = new Verdict(ErrorCode.INVALID_REQUEST, fault);
    asked.replaceAll(
        each ->
            each.refusal == null
                    && ConfigResource.Kind.of(each.type) == broker.kind()
                    && each.name.equals(broker.name())
                ? new Asked(each.type, each.name, refusal)
                : each);
  }

  /// The controller does not know the paths of log directories, so they are checked here.
  private @Nullable String cordonFault(String broker, List<Operation> operations) {
    for (Operation each : operations) {
      String value = each.value();
      boolean adds =
          each.action() == AlterConfigs.ChangeKind.SET
              || each.action() == AlterConfigs.ChangeKind.APPEND;
      if (adds && each.key().equals(Cordons.KEY) && value != null) {
        if (broker.equals(Integer.toString(parts.nodeId()))) {
          return Cordons.fault(value, parts.disks().stream().map(Disk::path).toList());
        }
        return Cordons.fault(value, List.of()) == null
            ? null
            : "Only the broker itself accepts paths in "
                + Cordons.KEY
                + "; other nodes accept only *.";
      }
    }
    return null;
  }

  private void refuse(byte type, String name, String message) {
    asked.add(new Asked(type, name, new Verdict(ErrorCode.INVALID_REQUEST, message)));
  }

  private List<Altered> altered(AlterConfigs.Answer answer) {
    Iterator<AlterConfigs.Altered> next = answer.resources().iterator();
    List<Altered> all = new ArrayList<>();
    for (Asked each : asked) {
      Verdict refusal = each.refusal != null ? each.refusal : next.next().refusal();
      all.add(new Altered(each.type, each.name, refusal));
    }
    return all;
  }

  /// The result for one resource.
  record Altered(byte type, String name, Verdict refusal) {}

  private record Asked(byte type, String name, @Nullable Verdict refusal) {}
}
