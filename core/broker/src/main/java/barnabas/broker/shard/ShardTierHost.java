package barnabas.broker.shard;

import barnabas.broker.session.BufferCache;
import barnabas.metadata.command.Command;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.TierConfigs;
import barnabas.replica.common.LoopRef;
import barnabas.replica.tier.TierHost;
import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget;
import barnabas.world.MemoryQueue;
import barnabas.world.Meter;
import barnabas.world.Randomness;
import barnabas.world.RemoteStorage;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/// Connects one loop's tiered partitions with the remote store, the controller and the broker's
/// limits. Owned by that loop.
public final class ShardTierHost implements TierHost {
  /// Buffers are kept in powers of two, from 16 KiB to 8 MiB.
  private static final int SMALLEST_BYTES = 16 << 10;

  private static final int SIZES = 10;
  private static final long TRIM_MS = 5_000;

  private final Shard shard;
  private final Shared shared;
  private final OwnedStorage storage;
  private final ControllerClient controller;
  private final Randomness randomness;
  private final BufferCache buffers;
  private boolean trimDue;

  /// The parts that all loops of a broker have in common.
  ///
  /// @param memoryBytes for the downloads of all loops
  /// @param quotas by config; owned by the first loop, like `largeBlocks`
  public record Shared(
      Meter meter,
      Configs configs,
      long memoryBytes,
      Map<String, TransferQuota> quotas,
      MemoryQueue largeBlocks) {}

  public ShardTierHost(
      Shard shard,
      Shared shared,
      OwnedStorage storage,
      ControllerClient controller,
      Randomness randomness) {
    this.storage = storage;
    this.shard = shard;
    this.shared = shared;
    this.controller = controller;
    this.randomness = randomness;
    this.buffers = new BufferCache(SMALLEST_BYTES, 1, SIZES, memoryBytesMax() / 2);
  }

  @Override
  public RemoteStorage storage() {
    return new CountingStorage(storage, shard, shared.meter);
  }

  @Override
  public ClusterImage image() {
    return shard.image();
  }

  @Override
  public Randomness randomness() {
    return randomness;
  }

  @Override
  public long setting(String key) {
    return shared.configs.brokerNumber(image(), key);
  }

  @Override
  public long deleteDelayMs() {
    return new TierConfigs(shared.configs, image(), Map.of()).deleteDelayMs();
  }

  @Override
  public <A> void submit(Command<A> command, int timeoutMs, Consumer<A> answer) {
    controller.submit(command, timeoutMs, answer);
  }

  @Override
  public void throttle(RemoteStorage.Pool pool, long bytes, Runnable transfer) {
    String key =
        pool == RemoteStorage.Pool.COPIER
            ? "remote.log.manager.copy.max.bytes.per.second"
            : "remote.log.manager.fetch.max.bytes.per.second";
    if (setting(key) == Long.MAX_VALUE) {
      transfer.run();
      return;
    }
    Shard first = shard.shards().getFirst();
    first
        .loop()
        .post(
            () ->
                shared
                    .quotas
                    .computeIfAbsent(
                        key,
                        _ ->
                            new TransferQuota(
                                first.loop(),
                                () -> shared.configs.brokerNumber(first.image(), key)))
                    .add(bytes, () -> shard.loop().post(transfer)));
  }

  @Override
  public HeapAccount indexHeap() {
    return shard.heap().account(HeapBudget.Share.REMOTE_INDEXES);
  }

  @Override
  public HeapAccount compactionHeap() {
    return shard.heap().account(HeapBudget.Share.COMPACTION);
  }

  @Override
  public boolean mayCompact() {
    return !shard.isPausedForBackup()
        && Boolean.parseBoolean(shared.configs.broker(image(), "log.cleaner.enable"));
  }

  @Override
  public long memoryBytesMax() {
    return shared.memoryBytes / shard.shards().size();
  }

  @Override
  public LoopRef<MemoryQueue> largeBlocks() {
    return new LoopRef<>(shard.shards().getFirst().loop(), shared::largeBlocks);
  }

  @Override
  public ByteBuffer takeMemory(int bytesMin) {
    return buffers.take(bytesMin);
  }

  @Override
  public void returnMemory(ByteBuffer memory) {
    buffers.putRecent(memory);
    trimLater();
  }

  private void trimLater() {
    if (!trimDue) {
      trimDue = true;
      shard
          .loop()
          .after(
              TRIM_MS,
              () -> {
                trimDue = false;
                if (buffers.trim()) {
                  trimLater();
                }
              });
    }
  }
}
