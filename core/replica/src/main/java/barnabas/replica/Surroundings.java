package barnabas.replica;

import barnabas.world.Loop;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the partitions of a loop share. Used on that loop.
///
/// @param parked hears where something begins to wait, so that somebody watches the time
/// @param bugs hears of bugs that cost no more than a batch or a partition
/// @param clustered whether there are other brokers
/// @param leaving whether the broker drains its leaders for a shutdown
/// @param replicator gives null if this broker has no links to others
record Surroundings(
    int brokerId,
    Loop loop,
    BatchWork work,
    Consumer<Replica> parked,
    BiConsumer<String, RuntimeException> bugs,
    BooleanSupplier clustered,
    BooleanSupplier leaving,
    Supplier<@Nullable Replicator> replicator) {}
