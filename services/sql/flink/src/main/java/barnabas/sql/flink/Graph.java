package barnabas.sql.flink;

import barnabas.sql.engine.Packet;
import java.time.Duration;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamUtils;
import org.apache.flink.streaming.api.datastream.KeyedStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.ChainingStrategy;
import org.apache.flink.streaming.api.operators.CoordinatedOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;

/// Builds a job's Flink graph: the reader, the stages and the sink in sequence. The uids and the
/// number of key groups bind a checkpoint to its operators, and must never change.
///
/// At parallelism 1 there is no shuffle, and the whole job is one task on one thread.
final class Graph {
  static final String SINK = "sink";
  private static final int KEY_GROUPS = 128;

  /// Between the checkpoints of a job to which nothing happens. [Desk] starts all others.
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

  /// The default time between checkpoints, and so between the commits of results.
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The same for a job without state, whose checkpoints cost little.
  private static final Duration STATELESS_INTERVAL = Duration.ofMillis(100);

  private Graph() {}

  /// @param configuration of the cluster, and so of all jobs
  static JobGraph of(
      Recipe recipe, int stages, Configuration configuration, CheckpointFolder folder) {
    boolean persistent = recipe.job().persistent();
    Duration interval =
        configuration
            .getOptional(CheckpointingOptions.CHECKPOINTING_INTERVAL)
            .orElse(stages == 0 ? STATELESS_INTERVAL : INTERVAL);
    var own = new Configuration(configuration);
    own.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, folder.uri());
    own.set(CheckpointingOptions.CREATE_CHECKPOINT_SUB_DIR, false);
    if (!persistent) {
      own.removeConfig(CheckpointingOptions.CHECKPOINTING_INTERVAL);
      own.removeConfig(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
    } else if (interval.compareTo(IDLE_INTERVAL) < 0) {
      own.set(CheckpointingOptions.CHECKPOINTING_INTERVAL, IDLE_INTERVAL);
    }
    var environment = new StreamExecutionEnvironment(own);
    environment.setMaxParallelism(KEY_GROUPS);
    int readers = environment.getParallelism();
    DataStream<Packet> stream =
        environment
            .fromSource(
                new SilentSource(), WatermarkStrategy.noWatermarks(), "start", PacketType.INSTANCE)
            .uid("start")
            .transform("intake", PacketType.INSTANCE, new IntakeFactory(recipe))
            .uid("intake");
    for (int index = 0; index < stages; index++) {
      stream =
          keyed(stream, readers)
              .transform("stage-" + index, PacketType.INSTANCE, new StageFactory(recipe, index))
              .uid("stage-" + index);
    }
    stream
        .transform(SINK, PacketType.INSTANCE, new SinkFactory(recipe, readers, interval))
        .setParallelism(persistent ? readers : 1)
        .uid(SINK);
    StreamGraph graph = environment.getStreamGraph();
    graph.setJobName(name(recipe.job().id(), folder));
    return graph.getJobGraph(Graph.class.getClassLoader(), new JobID());
  }

  /// By which a job is found again on a cluster, where others may have the same id.
  static String name(String id, CheckpointFolder folder) {
    return "Barnabas " + id + " in " + folder.uri();
  }

  private static KeyedStream<Packet, String> keyed(DataStream<Packet> stream, int parallelism) {
    return parallelism == 1
        ? DataStreamUtils.reinterpretAsKeyedStream(stream, new ByKey(), Types.STRING)
        : stream.keyBy(new ByKey(), Types.STRING);
  }

  private record ByKey() implements KeySelector<Packet, String> {
    @Override
    public String getKey(Packet packet) {
      return StageOperator.text(packet.key());
    }
  }

  private abstract static class Factory extends AbstractStreamOperatorFactory<Packet>
      implements OneInputStreamOperatorFactory<Packet, Packet> {
    final Recipe recipe;
    private final Class<? extends StreamOperator<Packet>> type;

    Factory(Recipe recipe, Class<? extends StreamOperator<Packet>> type) {
      this.recipe = recipe;
      this.type = type;
      this.chainingStrategy = ChainingStrategy.ALWAYS;
    }

    abstract StreamOperator<Packet> create(StreamOperatorParameters<Packet> parameters);

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T extends StreamOperator<Packet>> T createStreamOperator(
        StreamOperatorParameters<Packet> parameters) {
      return (T) create(parameters);
    }

    @Override
    public Class<? extends StreamOperator<Packet>> getStreamOperatorClass(ClassLoader loader) {
      return type;
    }
  }

  private static final class IntakeFactory extends Factory {
    IntakeFactory(Recipe recipe) {
      super(recipe, IntakeOperator.class);
    }

    @Override
    StreamOperator<Packet> create(StreamOperatorParameters<Packet> parameters) {
      return new IntakeOperator(parameters, recipe);
    }
  }

  private static final class StageFactory extends Factory {
    private final int index;

    StageFactory(Recipe recipe, int index) {
      super(recipe, StageOperator.class);
      this.index = index;
    }

    @Override
    StreamOperator<Packet> create(StreamOperatorParameters<Packet> parameters) {
      return new StageOperator(parameters, recipe, index);
    }
  }

  private static final class SinkFactory extends Factory
      implements CoordinatedOperatorFactory<Packet> {
    private final int readers;
    private final Duration interval;

    SinkFactory(Recipe recipe, int readers, Duration interval) {
      super(recipe, recipe.job().persistent() ? TopicSink.class : ClientSink.class);
      this.readers = readers;
      this.interval = interval;
    }

    @Override
    StreamOperator<Packet> create(StreamOperatorParameters<Packet> parameters) {
      return recipe.job().persistent()
          ? new TopicSink(parameters, recipe)
          : new ClientSink(parameters, readers);
    }

    @Override
    public OperatorCoordinator.Provider getCoordinatorProvider(String name, OperatorID operator) {
      return new Desk.Maker(operator, recipe.job().persistent(), interval);
    }
  }
}
