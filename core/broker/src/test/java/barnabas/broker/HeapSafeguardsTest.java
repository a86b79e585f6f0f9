package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of the heap budget: without a safeguard, its test must fail.
@Tag("slow")
final class HeapSafeguardsTest {
  @ParameterizedTest
  @CsvSource({
    "world.HeapBudget, isShort, groupsGetAQuarterOfTheirShareWhileTheHeapIsShortAndGoOnCommitting",
    "wire.Reader, limit, aShortHeapLowersTheLimitOnOneRequest",
    "broker.shard.Shard, countPartitionHeap, partitionsCountTowardsTheBudget",
    "broker.shard.Shard, lacksHeapForPartitions, noPartitionsAreCreatedWhileOtherSharesMakeTheHeapShort",
    "broker.session.DecodedRequests, count, largeRequestsWaitWhileDecodedOnesFillTheirMemoryButProducersDoNot",
    "broker.session.DecodedRequests, check, largeRequestsWaitWhileDecodedOnesFillTheirMemoryButProducersDoNot",
    "broker.session.DecodedRequests, isAbandoned, aWaitingRequestIsDroppedIfItsClientHasLeft",
    "replica.leader.BatchWork, isHeapShort, aShortHeapLowersTheLimitOnARecompressedBatch"
  })
  void ofStateAndRequests(String type, String method, String test) throws Exception {
    assertNoticed(type, method, HeapLimitsTest.class, test);
  }

  @ParameterizedTest
  @CsvSource({
    "broker.share.DeliveryMemory, isFull, workersThatFillTheMemoryAndDoNotReadAreDisconnected",
    "broker.share.DeliveryMemory, release, aFetchGetsAPartOfTheMemoryWhichIsFreeAgainOnceItIsSent",
    "broker.share.DeliveryMemory, await, fetchesThatFindTheMemoryFullAreServedInTurn",
    "broker.share.DeliveryMemory, fitsLater, aLargeBatchWaitsUntilTheHeapIsNotShort",
    "broker.api.share.UnsentDelivery, checkLater, aSlowWorkerHasAMinuteWhileThereIsMemory"
  })
  void ofDeliveries(String type, String method, String test) throws Exception {
    assertNoticed(type, method, ShareDeliveryMemoryTest.class, test);
  }

  private static void assertNoticed(String type, String method, Class<?> tests, String test)
      throws Exception {
    assertThat(Mutant.fails(new Mutant(type, method).create(tests), test)).isTrue();
  }
}
