package barnabas.sql.flink;

import barnabas.process.Backoff;
import barnabas.process.SqlStartup;
import barnabas.process.text.SecretKeys;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.Signal;
import barnabas.sql.plan.Jobs;
import barnabas.sql.type.SqlRefusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the Flink jobs of this process. Thread-safe: each command runs on its own
/// thread, after the previous command for the same job has finished.
final class Runs {
  private static final Logger LOG = LoggerFactory.getLogger(Runs.class);
  private static final long ANSWER_SECONDS_MAX = 90;
  private static final long FORGET_SECONDS_MAX = 5;

  private final Configuration configuration;
  private final Map<String, String> client;
  private final CompletableFuture<Flink> flink;
  private final Consumer<Signal> server;
  private final Map<Long, Run> byTicket = new ConcurrentHashMap<>();
  private final Map<String, Thread> lastOrders = new ConcurrentHashMap<>();
  private int admitted;

  /// @param flink completes when the directory is ours and the cluster takes jobs
  Runs(
      Configuration configuration,
      Map<String, String> client,
      CompletableFuture<Flink> flink,
      Consumer<Signal> server) {
    this.configuration = configuration;
    this.client = client;
    this.flink = flink;
    this.server = server;
  }

  /// Does not wait.
  void execute(Signal order) {
    switch (order.kind()) {
      case START -> start(order.ticket(), order.job());
      case MORE -> Optional.ofNullable(byTicket.get(order.ticket())).ifPresent(Run::more);
      case STOP, REMOVE -> end(order);
      case BEGIN, RUNNING, FAILED, RESULTS, ENDED, HEARTBEAT ->
          throw new IllegalArgumentException("not a command: " + order);
    }
  }

  static <T> T await(CompletableFuture<T> answer)
      throws InterruptedException, ExecutionException, TimeoutException {
    return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
  }

  Flink flink() throws InterruptedException, ExecutionException {
    return flink.get();
  }

  Configuration configuration() {
    return configuration;
  }

  /// The prefix for the cluster's error messages.
  String where() {
    return configuration
        .getOptional(RestOptions.ADDRESS)
        .map(host -> "Flink at " + host + ":" + configuration.get(RestOptions.PORT) + ": ")
        .orElse("Flink: ");
  }

  void send(Signal signal) {
    server.accept(signal);
  }

  JobGraph graph(Job job, CheckpointFolder folder) {
    try (Clients clients = Clients.open(client);
        Dataflow dataflow = Jobs.plan(job, clients.cluster(), clients.registry())) {
      Configuration own = jobConfiguration();
      if (job.serial() || dataflow.needsOneReader()) {
        own.set(CoreOptions.DEFAULT_PARALLELISM, 1);
      }
      return Graph.of(recipe(job), dataflow.stageCount(), own, folder);
    }
  }

  /// Finds the checkpoint from which a persistent job resumes. Only while it does not run here.
  @Nullable Path takeOver(String id, CheckpointFolder folder)
      throws IOException, InterruptedException {
    CheckpointReplica.takeOver(id, folder, client, Configurations.replicas(configuration));
    return folder.tidy();
  }

  /// Reserves capacity for a job, until [#leave].
  ///
  /// @return null, or why there is none
  synchronized @Nullable String admit(Flink cluster) {
    String lack = cluster.whyFull(admitted);
    admitted += lack == null ? 1 : 0;
    return lack;
  }

  synchronized void leave() {
    admitted--;
  }

  private Recipe recipe(Job job) {
    if (Configurations.isRemote(configuration)) {
      String file = configuration.getString(SqlStartup.CLIENT_FILE, "");
      return new Recipe(job, JobClient.withoutSecrets(client, file), false);
    }
    return new Recipe(job, client, Configurations.replicas(configuration) > 0);
  }

  /// Flink copies this into the job graph. The operator's secrets are for the REST client; a job's
  /// tasks use those of their cluster.
  private Configuration jobConfiguration() {
    var own = new Configuration(configuration);
    if (Configurations.isRemote(configuration)) {
      configuration.toMap().entrySet().stream()
          .filter(each -> isSecret(each.getKey(), each.getValue()))
          .forEach(each -> own.removeKey(each.getKey()));
    }
    return own;
  }

  private static boolean isSecret(String key, String value) {
    return key.startsWith("security.")
        || SecretKeys.WORD.matcher(key).find()
        || SecretKeys.revealsSecret(key, value)
        || GlobalConfiguration.isSensitive(key);
  }

  private void start(long ticket, Job job) {
    var run = new Run(this, ticket, job);
    byTicket.put(ticket, run);
    inTurn(
        job.id(),
        () -> {
          run.watch();
          byTicket.remove(ticket);
          if (!job.persistent()) {
            end(job.id(), false);
          }
        });
  }

  private void end(Signal order) {
    String id = order.text(0);
    List<Run> known = byTicket.values().stream().filter(run -> run.id().equals(id)).toList();
    known.forEach(Run::stop);
    boolean forGood =
        order.kind() == Signal.Kind.REMOVE && known.stream().allMatch(Run::isPersistent);
    inTurn(
        id,
        () -> {
          var backoff = new Backoff();
          while (!end(id, forGood)) {
            Run.waitFor(new CompletableFuture<>(), backoff.nextMs());
          }
          send(Signal.of(Signal.Kind.ENDED, order.ticket()));
        });
  }

  /// @return false if it is worth another try
  private boolean end(String id, boolean forGood) throws InterruptedException {
    try {
      CheckpointFolder folder = CheckpointFolder.of(configuration, id);
      Optional<JobID> alive = await(flink().find(Graph.name(id, folder)));
      if (alive.isPresent()) {
        // A failing job cannot be cancelled, but ends anyway.
        await(flink().client().cancel(alive.get()).handle((_, _) -> true));
        await(flink().client().requestJobResult(alive.get()));
      }
      CheckpointReplica.release(id);
      if (forGood) {
        folder.delete();
        CheckpointReplica.delete(id, client);
      }
    } catch (IllegalArgumentException e) {
      LOG.debug("query {} has never run", id, e);
    } catch (IOException | ExecutionException | TimeoutException | SqlRefusal e) {
      LOG.warn("query {} can't be ended yet: {}", id, RootCauses.of(e));
      return false;
    }
    if (forGood) {
      forgetGroups(id);
    }
    return true;
  }

  /// Best effort: any remaining groups expire.
  private void forgetGroups(String id) throws InterruptedException {
    try (Clients clients = Clients.open(client)) {
      for (var group : clients.admin().groups().get(FORGET_SECONDS_MAX, TimeUnit.SECONDS)) {
        if (group.id().equals(Job.group(id)) || group.id().startsWith(Recipe.writerId(id, ""))) {
          clients.admin().deleteGroup(group.id()).get(FORGET_SECONDS_MAX, TimeUnit.SECONDS);
        }
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("cannot delete the consumer groups of query {}", id, e);
    }
  }

  private void inTurn(String id, Action action) {
    Thread before = lastOrders.get(id);
    Thread thread =
        Thread.ofPlatform()
            .name("query-" + id)
            .daemon()
            .uncaughtExceptionHandler((_, bug) -> Main.giveUp(bug))
            .unstarted(() -> run(id, before, action));
    lastOrders.put(id, thread);
    thread.start();
  }

  private void run(String id, @Nullable Thread before, Action action) {
    try {
      if (before != null) {
        before.join();
      }
      action.run();
    } catch (InterruptedException e) {
      throw new IllegalStateException("a command thread was unexpectedly interrupted", e);
    } finally {
      lastOrders.remove(id, Thread.currentThread());
    }
  }

  private interface Action {
    void run() throws InterruptedException;
  }
}
