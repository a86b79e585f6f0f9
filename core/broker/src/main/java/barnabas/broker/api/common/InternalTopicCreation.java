package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.metadata.command.CreateTopics;
import java.util.ArrayDeque;
import java.util.List;

/// Creates an internal topic when the first requests need it. Owned by the handlers' loop.
public final class InternalTopicCreation {
  private static final int TIMEOUT_MS = 30_000;
  private static final int WAITING_MAX = 10_000;

  private final ApiContext apis;
  private final String topic;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean isCreating;

  public InternalTopicCreation(ApiContext apis, String topic) {
    this.apis = apis;
    this.topic = topic;
  }

  public boolean exists() {
    return apis.shard().image().topic(topic) != null;
  }

  /// Continues a request once the topic exists, or its creation has failed.
  public void then(RequestContext context, Runnable next) {
    if (exists() || waiting.size() >= WAITING_MAX) {
      next.run();
      return;
    }
    waiting.add(() -> context.step(next));
    begin();
  }

  /// Has the topic created if need be, and does not wait for it.
  public void begin() {
    if (!isCreating && !exists()) {
      isCreating = true;
      CreateTopics.Wanted wanted = CreateTopics.Wanted.withDefaults(topic);
      apis.controller().submit(new CreateTopics(List.of(wanted), false), TIMEOUT_MS, _ -> goOn());
    }
  }

  /// The controller's result is ignored: another node may have created the topic, and if not,
  /// clients retry.
  private void goOn() {
    isCreating = false;
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
  }
}
