package barnabas.host.node;

import barnabas.broker.shard.SecurityUpdates;
import barnabas.host.config.ClusterKeys;
import barnabas.host.config.ClusterRole;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.Membership;
import barnabas.host.config.ServerSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.LiveListener.Part;
import barnabas.security.LiveListener.Use;
import barnabas.security.ServerSecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a node's dynamic TLS and SASL configs to its listeners. Tasks run sequentially on
/// virtual threads. Shared by all loops, and guarded by this object.
final class LiveSecurity implements SecurityUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(LiveSecurity.class);
  private static final String FALLBACK = "allow.static.security.fallback";
  private static final List<String> HTTP_ENDPOINTS =
      List.of("METRICS", "CONNECT", "SQL", LazyRegistry.NAME);

  private final ConfigCatalogue catalogue;
  private final Membership membership;
  private final boolean mayFallBack;
  private final List<Target> targets = new ArrayList<>();
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private Map<String, String> applied = Map.of();

  LiveSecurity(ServerSettings settings, ConfigCatalogue catalogue) {
    this.catalogue = catalogue;
    this.membership = settings.membership();
    this.mayFallBack = Boolean.parseBoolean(settings.fixed().getOrDefault(FALLBACK, "").strip());
    membership.allListeners().forEach(listener -> follow(listener, Part.values()));
    ListenerSetting metrics = settings.metricsListener();
    if (metrics != null) {
      follow(metrics, Part.SASL);
    }
  }

  /// For a running node. A part that does not work keeps its settings.
  ///
  /// @param dynamic all dynamic configs of this node
  synchronized void apply(Map<String, String> dynamic) {
    Map<String, String> wanted = catalogue.dynamicSecurity(dynamic);
    if (!wanted.equals(applied)) {
      applied = wanted;
      enqueue(() -> applyAll(wanted));
    }
  }

  @Override
  public synchronized void applyAtStart(Map<String, String> security, Consumer<String> fault) {
    applied = security;
    enqueue(
        () -> {
          List<String> faults = applyAll(security);
          return faults.isEmpty() || mayFallBack
              ? ""
              : ("the stored TLS or SASL configs don't work for %s. Restore the files that they"
                      + " name; or start once with --override %s=true, which uses the settings of"
                      + " the file there, and correct them with 'barnabas configs'")
                  .formatted(String.join("; ", faults), FALLBACK);
        },
        fault);
  }

  @Override
  public void check(Map<String, String> before, Map<String, String> after, Consumer<String> fault) {
    enqueue(() -> fault(before, after), fault);
  }

  @Override
  public synchronized void checkRestart(Consumer<String> fault) {
    Map<String, String> stored = applied;
    enqueue(
        () -> {
          String found =
              firstFault(
                  target -> target.security.live().checkStart(target.part, stored, target.use));
          return found.isEmpty() || mayFallBack
              ? ""
              : "the stored TLS or SASL configs don't work for " + found;
        },
        fault);
  }

  @Override
  public synchronized void whenApplied(Runnable task) {
    var _ = last.thenRun(task);
  }

  private void follow(ListenerSetting listener, Part... parts) {
    ServerSecurity security = listener.security();
    if (security != null) {
      for (Part part : parts) {
        targets.add(new Target(listener.name(), security, part, use(listener)));
      }
    }
  }

  private Use use(ListenerSetting listener) {
    ClusterRole cluster = membership.cluster();
    if (cluster.controllerListeners().contains(listener)) {
      return new Use(ClusterKeys.CONTROLLER_MECHANISM, !membership.optional());
    }
    boolean forBrokers = listener.name().equals(cluster.interBrokerListener());
    return new Use(forBrokers ? ClusterKeys.BROKER_MECHANISM : null, false);
  }

  private String fault(Map<String, String> before, Map<String, String> after) {
    for (String key : after.keySet()) {
      if (isForHttpEndpoint(key) && !before.containsKey(key)) {
        return key + " can be set only in the file; metrics, Connect and SQL follow a listener";
      }
    }
    return firstFault(
        target -> target.security.live().check(target.part, before, after, target.use));
  }

  /// Empty if every part of every listener passes.
  private String firstFault(Consumer<Target> check) {
    for (Target target : targets) {
      try {
        check.accept(target);
      } catch (IllegalArgumentException e) {
        return "the listener " + target.name + ": " + e.getMessage();
      }
    }
    return "";
  }

  private boolean isForHttpEndpoint(String key) {
    return HTTP_ENDPOINTS.stream()
        .filter(
            name -> membership.allListeners().stream().noneMatch(one -> one.name().equals(name)))
        .map(name -> ConfigCatalogue.LISTENER_PREFIX + name.toLowerCase(Locale.ROOT) + ".")
        .anyMatch(key::startsWith);
  }

  /// @return the errors of the parts that kept their previous settings
  private List<String> applyAll(Map<String, String> wanted) {
    List<String> faults = new ArrayList<>();
    for (Target target : targets) {
      try {
        if (target.security.live().apply(target.part, wanted, target.use)) {
          LOG.info("reconfigured the listener {}: {}", target.name, target.security);
        }
      } catch (IllegalArgumentException e) {
        LOG.error(
            "the dynamic {} configs of the listener {} don't work and are not applied: {}",
            target.part,
            target.name,
            e.getMessage());
        faults.add("the listener " + target.name + ": " + e.getMessage());
      }
    }
    return faults;
  }

  /// The callback also receives unexpected exceptions.
  private void enqueue(Supplier<String> task, Consumer<String> fault) {
    enqueue(
        () -> {
          String found = "the TLS and SASL configs could not be read; see the broker's log";
          try {
            found = task.get();
          } finally {
            fault.accept(found);
          }
        });
  }

  private synchronized void enqueue(Runnable task) {
    last =
        last.thenRunAsync(task, Thread::startVirtualThread)
            .exceptionally(
                bug -> {
                  LOG.error("unexpected error while reconfiguring listeners", bug);
                  return null;
                });
  }

  /// One reconfigurable part of a listener.
  private record Target(String name, ServerSecurity security, Part part, Use use) {}
}
