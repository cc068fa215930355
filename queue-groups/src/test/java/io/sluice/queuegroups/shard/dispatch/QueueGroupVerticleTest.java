package io.sluice.queuegroups.shard.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.api.LogReader;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.EventBatch;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.sluice.queuegroups.shard.stats.GroupStats;
import io.sluice.queuegroups.shard.stats.TenantShardStats;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.internal.ContextInternal;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@VertxTest
@Timeout(60)
class QueueGroupVerticleTest {
    private static final Origin ORIGIN = new Origin(1, 1, 0);

    /** Of a message, so that four deliveries of ten fill a window. */
    private static final int LARGE_BYTES = DeliveryWindow.BYTES / 40;

    private Vertx vertx;
    private final BodyReaders readers = new BodyReaders(1, new HeavyTenants(new Contention(() -> 0)));
    private final Disk disk = new Disk();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final List<ShardCommand> proposed = new CopyOnWriteArrayList<>();
    private final BlockingQueue<ShardEvent> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Message<?>> receipts = new LinkedBlockingQueue<>();
    private final AtomicLong otherWorkNs = new AtomicLong();
    /** Each delivery takes a microsecond. */
    private final SliceClock clock = new SliceClock(() -> disk.lookups.get() * 1_000L + otherWorkNs.get());

    private final LoopDispatchers dispatchers = dispatchers();
    private QueueGroupVerticle group;

    /** What the state says about a delivery whose entry was released. */
    private volatile List<Effect.Deliver> located = List.of();

    private LoopDispatchers dispatchers() {
        BodyFailures failures = new BodyFailures("shard-0", (log, cause) -> fatal.add(cause), proposed::add);
        return new LoopDispatchers(
                () -> new LoopDispatcher(
                        new EventOutbox(vertx.eventBus(), 0, () -> 1, () -> 1, () -> Sharing.UNKNOWN),
                        new Bodies(
                                new StoredMessageReader(new LoggedMessages(disk, tenantId -> null), readers),
                                (groupId, origin, stale) -> located,
                                1 << 20),
                        clock),
                failures);
    }

    private QueueGroupVerticle verticle(long tenantId) {
        TenantShardStats stats = TenantShardStats.of(new RecordingMeters(), "t");
        return new QueueGroupVerticle(
                10 + tenantId, tenantId, dispatchers, new GroupStats(() -> stats, System::currentTimeMillis));
    }

    @BeforeEach
    void deploy(Vertx ofThisTest) {
        vertx = ofThisTest;
        group = verticle(11);
        BusCodecs.register(vertx.eventBus());
        vertx.eventBus().<EventBatch>consumer(ORIGIN.address(), message -> {
            if (message.replyAddress() != null) {
                receipts.add(message);
            }
            events.addAll(message.body().events());
        });
        vertx.deployVerticle(group).await();
    }

    @AfterEach
    void close() {
        disk.permits.release(1000);
        readers.close();
    }

    @Test
    void bodiesFromMemoryWaitForOlderOnesFromDisk() throws Exception {
        disk.cold(1, 2, 3);
        post(deliver(5, 1, 1), deliver(5, 2, 2), deliver(5, 3, 3), deliver(5, 9, 4));
        disk.permits.release(3);

        assertThat(tags(4)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void responsesCountAsWaitingUntilTheyAreSentOrTheirVerticleStops() throws Exception {
        QueueGroupVerticle late = verticle(12);
        postTooManyResponses(late);
        String id = vertx.deployVerticle(late).await();
        for (int i = 0; i <= LoopDispatchers.MAX_WAITING_RESPONSES; i++) {
            next();
        }
        assertThat(dispatchers.hasTooManyResponsesWaiting()).isFalse();

        // The verticle's last turn ends before this task runs, and nothing signals another one.
        CompletableFuture<Void> idle = new CompletableFuture<>();
        late.onContext(() -> {}, () -> idle.complete(null));
        idle.get();
        postTooManyResponses(late);
        vertx.undeploy(id).await();
        assertThat(dispatchers.hasTooManyResponsesWaiting()).isFalse();
    }

    private void postTooManyResponses(QueueGroupVerticle verticle) {
        for (int i = 0; i <= LoopDispatchers.MAX_WAITING_RESPONSES; i++) {
            assertThat(dispatchers.hasTooManyResponsesWaiting()).isFalse();
            verticle.post(new AddressedEffect(ORIGIN.pack(), new ShardEvent.Confirmed(1, 1, 1)));
        }
        assertThat(dispatchers.hasTooManyResponsesWaiting()).isTrue();
    }

    @Test
    void otherSendersDoNotWaitForThatDisk() throws Exception {
        disk.cold(1);
        post(deliver(5, 1, 1), deliver(6, 9, 7), new ShardEvent.Confirmed(1, 1, 1));

        assertThat(tags(1)).containsExactly(7L);
        assertThat(next()).isEqualTo(new ShardEvent.Confirmed(1, 1, 1));
        disk.permits.release(1);
        assertThat(tags(1)).containsExactly(1L);
    }

    @Test
    void consecutiveRunsOfAnEntryReadItOnce() throws Exception {
        disk.cold(1);
        disk.permits.release(10);
        List<Effect> runs = new ArrayList<>();
        for (int tag = 1; tag <= 10; tag++) {
            runs.add(new Effect.Deliver(5, 1, tag - 1, tag, 1, 1, 31, 0, 1, tag - 1, 0, 10, null, 0, 0, null));
        }
        post(runs.toArray(Effect[]::new));

        assertThat(tags(10)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        assertThat(disk.permits.availablePermits()).isEqualTo(9);
    }

    @Test
    void aGatewayThatTakesNothingIsSentOneWindowOfATenantAndAllOfOthers() throws Exception {
        disk.messageBytes = LARGE_BYTES;
        postToMany(40, consumer -> 9);
        post(new ShardEvent.Confirmed(1, 1, 1));
        assertThat(tags(4)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(next()).isInstanceOf(ShardEvent.Confirmed.class);

        QueueGroupVerticle other = verticle(12);
        vertx.deployVerticle(other).await();
        other.post(new AddressedEffect(ORIGIN.pack(), deliver(77, 9, 77)));
        other.signal();
        assertThat(tags(1)).containsExactly(77L);

        for (long tag = 5; tag <= 40; tag++) {
            assertThat(takeNext().firstTag()).isEqualTo(tag);
        }
    }

    @Test
    void bodiesAreNotReadForAGatewayThatTakesNothing() throws Exception {
        disk.messageBytes = LARGE_BYTES;
        disk.cold(LongStream.rangeClosed(1, 40).toArray());
        disk.permits.release(100);
        postToMany(40, consumer -> consumer);
        List<Long> tags = tags(4);
        assertThat(100 - disk.permits.availablePermits()).isLessThanOrEqualTo(4 + DeliveryWindow.MAX_READS);

        while (tags.size() < 40) {
            tags.add(takeNext().firstTag());
        }
        assertThat(tags).doesNotHaveDuplicates();
        assertThat(disk.permits.availablePermits())
                .as("each entry is read once")
                .isEqualTo(60);
    }

    @Test
    void aReceiptThatIsLostDoesNotCloseTheWindowForGood() throws Exception {
        disk.messageBytes = LARGE_BYTES;
        postToMany(5, consumer -> 9);
        assertThat(tags(5)).endsWith(5L);
    }

    @Test
    void deliveriesThatAreAskedForAgainWhileTheyWaitAreSentOnce() throws Exception {
        disk.cold(1);
        post(deliver(5, 1, 11), deliver(5, 9, 21), deliver(5, 1, 11), deliver(5, 9, 21), deliver(5, 9, 31));
        post(new ShardEvent.Confirmed(1, 1, 1));
        next();
        disk.permits.release(1);
        assertThat(tags(3)).containsExactly(11L, 21L, 31L);
    }

    @Test
    void repeatsThatBeginBeforeWhatWaitsAreSentOnceAndInOrder() throws Exception {
        disk.cold(1);
        for (int repeat = 0; repeat < 3; repeat++) {
            post(deliver(5, 9, 11 + 10 * repeat), deliver(5, 1, 1));
        }
        post(deliver(5, 9, 21), deliver(5, 9, 31), deliver(5, 9, 41), new ShardEvent.Confirmed(1, 1, 1));
        assertThat(tags(1)).containsExactly(11L);
        next();
        disk.permits.release(1);
        assertThat(tags(4)).containsExactly(1L, 21L, 31L, 41L);
    }

    @Test
    void whatWaitsForAPullReceiveThatWasGivenUpIsNotSent() throws Exception {
        disk.cold(1);
        post(deliver(5, 1, 1), new ShardEvent.Received(5, 0, List.of()), deliver(6, 1, 3));
        assertThat(next()).isInstanceOf(ShardEvent.Received.class);
        disk.permits.release(1);
        assertThat(tags(1)).containsExactly(3L);
    }

    @Test
    void theOldestOfTooManyConsumersThatWaitIsForgotten() throws Exception {
        disk.cold(1);
        postToMany(BlockedDeliveries.MAX_CONSUMERS + 1, consumer -> 1);
        post(new ShardEvent.Confirmed(1, 1, 1));
        next();
        disk.permits.release(1);
        assertThat(tags(1)).containsExactly(2L);
    }

    /** One delivery each to consumers 1, 2, 3 …, with their numbers as tags. */
    private void postToMany(int consumers, IntToLongFunction index) {
        post(IntStream.rangeClosed(1, consumers)
                .mapToObj(consumer -> deliver(consumer, index.applyAsLong(consumer), consumer))
                .toArray(Effect[]::new));
    }

    /** As a gateway that takes what it is sent. */
    private ShardEvent.Delivered takeNext() throws InterruptedException {
        ShardEvent event = null;
        while (event == null) {
            for (Message<?> asked = receipts.poll(); asked != null; asked = receipts.poll()) {
                asked.reply(null);
            }
            event = events.poll(1, TimeUnit.MILLISECONDS);
        }
        return (ShardEvent.Delivered) event;
    }

    @Test
    void damageIsNeverServedButClosesTheConsumerAndEndsTheNode() throws Exception {
        disk.damaged = true;
        disk.cold(1);
        disk.permits.release(1);
        post(deliver(5, 1, 1), deliver(5, 9, 2));

        ShardEvent.ConsumerClosed closed = (ShardEvent.ConsumerClosed) next();
        assertThat(closed.code()).isEqualTo(ErrorCode.INTERNAL);
        assertThat(fatal).singleElement().isInstanceOf(DamagedLogException.class);
        assertThat(proposed).extracting(ShardCommand::type).containsExactly(CommandType.UNSUBSCRIBE);
        assertThat(events).isEmpty();
    }

    @Test
    void messagesThatAreRelocatedWhileTheirDeliveryWaitsArriveInOrderWithoutARequest() throws Exception {
        located = List.of(deliver(5, 2, 1));
        releaseEntryOfFirstDelivery();
        assertThat(tags(3)).containsExactly(1L, 11L, 21L);
        assertThat(proposed).isEmpty();
    }

    @Test
    void messagesThatAreSettledWhileTheirDeliveryWaitsDoNotHoldUpLaterOnes() throws Exception {
        releaseEntryOfFirstDelivery();
        assertThat(tags(2)).containsExactly(11L, 21L);
        assertThat(proposed).isEmpty();
    }

    private void releaseEntryOfFirstDelivery() throws InterruptedException {
        disk.cold(1, 2);
        post(deliver(5, 1, 1), deliver(5, 9, 11), deliver(5, 9, 21), new ShardEvent.Confirmed(1, 1, 1));
        next();
        disk.releasedIndex = 1;
        disk.permits.release(2);
    }

    @Test
    void aStateThatRefersToAReleasedEntryClosesTheConsumer() throws Exception {
        located = List.of(deliver(5, 1, 1));
        releaseEntryOfFirstDelivery();
        assertThat(((ShardEvent.ConsumerClosed) next()).code()).isEqualTo(ErrorCode.INTERNAL);
    }

    @Test
    void aConsumerThatIsClosedGetsNothingMore() throws Exception {
        disk.cold(1);
        post(deliver(5, 1, 1), new ShardEvent.ConsumerClosed(5, 1, ErrorCode.NOT_FOUND, "gone"), deliver(6, 1, 3));
        assertThat(next()).isInstanceOf(ShardEvent.ConsumerClosed.class);
        disk.permits.release(1);

        assertThat(tags(1)).containsExactly(3L);
        assertThat(events).isEmpty();
    }

    @Test
    void confirmsThatFollowOnEachOtherBecomeOneRange() throws Exception {
        post(new ShardEvent.Confirmed(1, 1, 5), new ShardEvent.Confirmed(1, 6, 9), new ShardEvent.Confirmed(2, 10, 11));

        assertThat(next()).isEqualTo(new ShardEvent.Confirmed(1, 1, 9));
        assertThat(next()).isEqualTo(new ShardEvent.Confirmed(2, 10, 11));
    }

    @Test
    void theLoopReadsFromItsSocketsBeforeManyDeliveriesAreThrough() throws Exception {
        int many = 5_000;
        CompletableFuture<Integer> deliveredBefore = new CompletableFuture<>();
        group.onContext(
                () -> {
                    for (int tag = 1; tag <= many; tag++) {
                        group.post(new AddressedEffect(ORIGIN.pack(), deliver(5, tag, tag)));
                    }
                    group.signal();
                    // A loop takes up such tasks only after it has looked at its sockets.
                    var unused = ((ContextInternal) vertx.getOrCreateContext())
                            .nettyEventLoop()
                            .schedule(() -> deliveredBefore.complete(disk.lookups.get()), 0, TimeUnit.NANOSECONDS);
                },
                () -> {});
        assertThat(deliveredBefore.get(10, TimeUnit.SECONDS)).isLessThan(many);
    }

    @Test
    void anOverloadedLoopGivesItsEffectsLongerTurns() throws Exception {
        int many = 9_000;
        CompletableFuture<Integer> delivered = new CompletableFuture<>();
        group.onContext(
                () -> {
                    for (int tag = 1; tag <= many; tag++) {
                        // One gateway's window would not take them all.
                        group.post(new AddressedEffect(new Origin(1, 1, tag % 4).pack(), deliver(5, tag, tag)));
                    }
                    group.signal();
                    workSlowly(5, beganNs -> {}, () -> delivered.complete(disk.lookups.get()));
                },
                () -> {});
        assertThat(delivered.get(10, TimeUnit.SECONDS)).isEqualTo(many);
    }

    @Test
    void theLongTurnsOfAnotherShardAreNoOverload() throws Exception {
        CompletableFuture<Integer> delivered = new CompletableFuture<>();
        group.onContext(
                () -> {
                    for (int tag = 1; tag <= 9_000; tag++) {
                        group.post(new AddressedEffect(new Origin(1, 1, tag % 4).pack(), deliver(5, tag, tag)));
                    }
                    group.signal();
                    workSlowly(3, clock::endTurn, () -> delivered.complete(disk.lookups.get()));
                },
                () -> {});
        assertThat(delivered.get(10, TimeUnit.SECONDS)).isBetween(1_000, 6_000);
    }

    /** Makes each of the loop's next rounds take 50 ms. */
    private void workSlowly(int rounds, LongConsumer afterEach, Runnable then) {
        VertxRuntime.afterReading(vertx.getOrCreateContext(), () -> {
            long beganNs = clock.nowNs();
            otherWorkNs.addAndGet(50_000_000);
            afterEach.accept(beganNs);
            if (rounds == 1) {
                then.run();
            } else {
                workSlowly(rounds - 1, afterEach, then);
            }
        });
    }

    /** Posts them so that one turn performs them all. */
    private void post(Effect... effects) {
        for (Effect effect : effects) {
            group.post(new AddressedEffect(ORIGIN.pack(), effect));
        }
        group.signal();
    }

    private static Effect.Deliver deliver(long sender, long index, long tag) {
        return new Effect.Deliver(sender, 1, tag - 1, tag, 10, 1, 31, 0, index, 0, 0, 100, null, 0, 0, null);
    }

    private List<Long> tags(int count) throws InterruptedException {
        List<Long> tags = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            tags.add(((ShardEvent.Delivered) next()).firstTag());
        }
        return tags;
    }

    private ShardEvent next() throws InterruptedException {
        ShardEvent event = events.poll(10, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        return event;
    }

    /** Ten messages in each entry; cold entries are read with a permit each. */
    private static final class Disk implements LogReader {
        final Semaphore permits = new Semaphore(0);
        final AtomicInteger lookups = new AtomicInteger();
        final Map<Long, Boolean> cold = new ConcurrentHashMap<>();
        volatile boolean damaged;
        volatile long releasedIndex;
        volatile int messageBytes = 13;

        void cold(long... indexes) {
            for (long index : indexes) {
                cold.put(index, true);
            }
        }

        @Override
        public @Nullable ByteBuffer cached(long index) {
            lookups.incrementAndGet();
            return cold.containsKey(index) ? null : entry();
        }

        @Override
        public ByteBuffer read(long index) throws IOException {
            permits.acquireUninterruptibly();
            if (damaged) {
                throw new DamagedLogException("segment-1", 77, "checksum");
            }
            return index == releasedIndex ? null : entry();
        }

        private ByteBuffer entry() {
            ByteBuffer messages = ByteBuffer.allocate(10 * messageBytes);
            for (int i = 0; i < 10; i++) {
                messages.putInt(messageBytes - 4).put((byte) 0).putInt(0).put(new byte[messageBytes - 9]);
            }
            ShardCommand publish = new PublishCommand(
                            1,
                            1,
                            false,
                            List.of(new PublishCommand.Section(31, 10, 10 * messageBytes, 0)),
                            messages.flip())
                    .from(11, 21, 0, 1);
            ShardEntryWriter writer =
                    new ShardEntryWriter(ByteBuffer.allocate(ShardEntry.HEADER_BYTES + publish.sizeBytes()));
            writer.tryAdd(publish);
            return writer.finish(1);
        }
    }
}
