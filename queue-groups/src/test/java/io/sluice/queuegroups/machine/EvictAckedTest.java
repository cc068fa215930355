package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which messages a stream with {@code evictAcked} gives up. The number of a message is its offset. */
class EvictAckedTest {
    private static final long QUEUE = 10;
    private static final long SIZE = new Messages.Spec(1).sizeBytes();
    private static final QueueOptions KEEPING =
            QueueOptions.DEFAULT.with(Map.of("form", "stream", "keepUnacked", true, "maxMessages", 1_000_000));
    private static final QueueOptions EVICTING = KEEPING.with(Map.of("evictAcked", true));

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private long published;

    EvictAckedTest() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        define(EVICTING);
    }

    private void define(QueueOptions options) {
        clients.take(h.queueAsLeader(QUEUE, options, 0));
    }

    private void publish(int count) {
        clients.send(QUEUE, Harness.plain(published + 1, count));
        published += count;
    }

    private Taker join(String name, StartPosition start) {
        return clients.subscribe(QUEUE, 1_000, new SubscriptionSpec(name, "", true).withStart(start));
    }

    private void delete(String name) {
        clients.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.DELETE, name)
                .forGroup(TENANT, GROUP));
    }

    private long softDelete(String name) {
        long deletionId = h.nextControlIndex();
        tell(deletionId, Step.DELETE, deletionId, name);
        return deletionId;
    }

    private void undelete(long deletionId, String name) {
        tell(h.nextControlIndex(), Step.UNDELETE, deletionId, name);
    }

    private void tell(long controlIndex, Step step, long deletionId, String name) {
        var settings = new DurablePage.Durable(name, "", "", 0, false);
        clients.apply(new SoftDeleteSubscriptionCommand(controlIndex, QUEUE, step, deletionId, settings, Long.MAX_VALUE)
                .forGroup(TENANT, GROUP));
    }

    private long evictableBytes() {
        AckedRange range = h.machine.queues().ackedRange(GROUP, QUEUE);
        return range == null ? 0 : range.bytes().bytes();
    }

    /** Evicts as much as the machine allows, and returns what a new reader then gets. */
    private List<Long> evictAll() {
        clients.apply(new EvictAckedCommand(QUEUE, Long.MAX_VALUE).forGroup(TENANT, GROUP));
        assertThat(h.restored().stateHash()).isEqualTo(h.machine.stateHash());
        assertThat(evictableBytes()).isZero();
        return readAll();
    }

    private List<Long> readAll() {
        Taker reader =
                clients.subscribe(QUEUE, 1_000, new SubscriptionSpec("", "", false).withStart(StartPosition.EARLIEST));
        List<Long> all = new ArrayList<>();
        while (!reader.ids().isEmpty()) {
            all.addAll(reader.ids());
            reader.ackAll();
        }
        reader.unsubscribe();
        return all;
    }

    @Test
    void onlyMessagesThatEverySubscriptionHasAckedAreEvicted() {
        Taker fast = join("fast", StartPosition.LATEST);
        Taker slow = join("slow", StartPosition.LATEST);
        List.of(2, 3).forEach(this::publish);
        fast.ackAll();
        List.of(1L, 2L, 4L).forEach(slow::ack);

        assertThat(evictableBytes()).isEqualTo(2 * SIZE);
        assertThat(evictAll()).containsExactly(3L, 4L, 5L);
        slow.ackAll();
        assertThat(evictAll()).isEmpty();
        assertThat(h.machine.ledgers().usage(TENANT).storageBytes()).isZero();
    }

    @Test
    void neitherAReaderNorAConsumerGroupAcksAMessage() {
        publish(3);
        readAll();
        placeFloor(4);

        assertThat(evictableBytes()).isZero();
        assertThat(evictAll()).containsExactly(1L, 2L, 3L);
    }

    private void placeFloor(long offset) {
        var items = List.of(new SetFloorsCommand.Item(QUEUE, new GroupFloor(offset, "g")));
        clients.apply(new SetFloorsCommand(1, true, items).forGroup(TENANT, GROUP));
    }

    @Test
    void aConsumerGroupKeepsWhatASubscriptionHasAcked() {
        Taker taker = join("a", StartPosition.LATEST);
        publish(3);
        taker.ackAll();
        placeFloor(2);

        assertThat(evictAll()).containsExactly(2L, 3L);
    }

    @Test
    void messagesBeforeTheFirstSubscriptionStayAndDoNotShieldLaterOnes() {
        publish(2);
        Taker taker = join("a", StartPosition.LATEST);
        List.of(4, 1).forEach(this::publish);
        taker.ackAll();
        clients.move(77, FormatVersion.NEWEST);

        assertThat(evictableBytes()).isEqualTo(4 * SIZE);
        assertThat(evictAll()).as("the unacked messages, and the last one").containsExactly(1L, 2L, 7L);
        join("b", StartPosition.EARLIEST).ackAll();
        assertThat(evictAll()).isEmpty();
    }

    @Test
    void theSizeIsExactBesideAGapAndMessagesOfOtherSizes() {
        clients.send(QUEUE, List.of(new Messages.Spec(++published, "", 0, 0, 5_000)));
        Taker taker = join("a", StartPosition.LATEST);
        List.of(50, 3, 1).forEach(this::publish);
        taker.ackAll();
        clients.apply(new EvictAckedCommand(QUEUE, 52).forGroup(TENANT, GROUP));

        assertThat(evictableBytes()).isEqualTo(3 * SIZE);
    }

    @Test
    void acksOutliveTheirSubscription() {
        Taker taker = join("a", StartPosition.LATEST);
        publish(3);
        taker.ack(1);
        taker.unsubscribe();
        delete("a");
        publish(1);
        h.restart();

        assertThat(evictAll()).containsExactly(2L, 3L, 4L);
        join("b", StartPosition.LATEST);
        assertThat(evictAll()).containsExactly(2L, 3L, 4L);
    }

    @Test
    void theEndOfTheSlowestSubscriptionAcksNothing() {
        join("a", StartPosition.LATEST);
        publish(3);
        Taker later = join("b", StartPosition.LATEST);
        publish(2);
        later.ack(4);
        long deletionId = softDelete("a");

        assertThat(evictableBytes()).isEqualTo(SIZE);
        assertThat(evictAll()).containsExactly(1L, 2L, 3L, 5L);
        undelete(deletionId, "a");
        assertThat(join("a", StartPosition.LATEST).ids()).contains(1L, 2L, 3L, 5L);
    }

    @Test
    void aBriefSubscriptionNeitherAcksMessagesNorUndoesAcks() {
        publish(2);
        Taker taker = join("a", StartPosition.LATEST);
        publish(3);
        taker.ackAll();
        join("brief", StartPosition.EARLIEST).unsubscribe();
        assertThat(evictableBytes()).isZero();
        delete("brief");

        assertThat(evictableBytes()).isEqualTo(2 * SIZE);
        assertThat(evictAll()).containsExactly(1L, 2L, 5L);
    }

    @Test
    void theSeventeenthRangeOfAcksReplacesTheShortest() {
        List<Long> staying = new ArrayList<>();
        for (int range = 0; range < 17; range++) {
            Taker taker = join("a", StartPosition.LATEST);
            publish(range == 5 ? 1 : 2);
            if (range == 5) {
                staying.add(published);
            }
            taker.ackAll();
            taker.unsubscribe();
            delete("a");
            publish(1);
            staying.add(published);
        }

        assertThat(evictableBytes()).isEqualTo(16 * 2 * SIZE);
        assertThat(evictAll()).isEqualTo(staying);
    }

    @Test
    void turningTheOptionOnCountsTheMessagesBeforeTheSlowestSubscriptionAsAcked() {
        define(KEEPING);
        publish(2);
        join("a", StartPosition.LATEST);
        publish(1);
        define(EVICTING);

        assertThat(evictAll()).containsExactly(3L);
    }

    @Test
    void aSeekOrARequestedRetentionThatOvertakesTheCommandLosesNothing() {
        Taker taker = join("a", StartPosition.LATEST);
        publish(3);
        taker.ackAll();
        define(KEEPING);
        assertThat(evictAll()).containsExactly(1L, 2L, 3L);

        define(EVICTING);
        clients.apply(new SeekCommand(QUEUE, "a", StartPosition.offset(2)).forGroup(TENANT, GROUP));
        assertThat(evictAll()).containsExactly(2L, 3L);
    }

    @Test
    void theStreamsOwnSizeLimitRemovesAckedMessagesInsteadOfRefusing() {
        define(EVICTING.with(Map.of("maxBytes", 2 * SIZE)));
        Taker taker = join("a", StartPosition.LATEST);
        for (int i = 0; i < 5; i++) {
            publish(1);
            taker.ackAll();
        }
        assertThat(readAll()).containsExactly(4L, 5L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void noEvictionRemovesAMessageThatNobodyHasAckedOrThatASubscriptionNeeds(long seed) {
        RandomSubscriptions run = new RandomSubscriptions(new Random(seed));
        for (int step = 0; step < 150; step++) {
            run.publishKeys(seed == 1 && step == 120 ? 600 : run.random.nextInt(3));
            run.changeOne();
            run.evict();
        }
        assertThat((long) run.stored.size()).as("messages left").isLessThan(published);
    }

    /** What the test knows of one durable subscription. */
    private final class Subscriber {
        final String name;
        /** The messages from its start or its last seek on that it has not acked. */
        final TreeSet<Long> needed = new TreeSet<>();

        Taker taker;
        /** 0 unless it is soft-deleted. */
        long deletionId;

        Subscriber(String name, long start) {
            this.name = name;
            this.taker = join(name, start > published ? StartPosition.LATEST : StartPosition.offset(start));
            needFrom(start);
        }

        void needFrom(long offset) {
            needed.clear();
            LongStream.rangeClosed(offset, published).forEach(needed::add);
        }

        void rejoin() {
            taker = join(name, StartPosition.LATEST);
        }
    }

    /** Up to four subscriptions that start, ack, seek, end and are undeleted at random. */
    private final class RandomSubscriptions {
        final Random random;
        final List<Subscriber> subscribers = new ArrayList<>();
        final TreeSet<Long> stored = new TreeSet<>();
        /** The messages that any subscription has acked, or skipped by a seek. */
        final TreeSet<Long> acked = new TreeSet<>();

        RandomSubscriptions(Random random) {
            this.random = random;
        }

        /** Message keys make many runs, and so sealed chunks. */
        void publishKeys(int count) {
            List<Messages.Spec> messages = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                stored.add(++published);
                subscribers.forEach(each -> each.needed.add(published));
                messages.add(new Messages.Spec(published, "k" + i, 0, 0, 8));
            }
            if (count > 0) {
                clients.send(QUEUE, messages);
            }
        }

        /** Returns the end of the stream, or the offset of a stored message. */
        long anyOffset() {
            Long found = random.nextBoolean() ? null : stored.ceiling(random.nextLong(published + 1));
            return found == null ? published + 1 : found;
        }

        void changeOne() {
            int index = random.nextInt(4);
            if (index >= subscribers.size()) {
                subscribers.add(new Subscriber("s" + h.index, anyOffset()));
            } else if (subscribers.get(index).deletionId == 0) {
                change(subscribers.get(index));
            } else if (random.nextBoolean()) {
                Subscriber deleted = subscribers.get(index);
                undelete(deleted.deletionId, deleted.name);
                deleted.deletionId = 0;
                deleted.rejoin();
            }
        }

        void change(Subscriber one) {
            List<Long> ids = one.taker.ids();
            switch (random.nextInt(10)) {
                case 0, 1 -> {
                    one.taker.unsubscribe();
                    delete(one.name);
                    subscribers.remove(one);
                }
                case 2, 3 -> one.deletionId = softDelete(one.name);
                case 4 -> seek(one, anyOffset());
                case 5 -> ids.stream().limit(2).forEach(one.taker::fail);
                case 6 -> {
                    one.taker.crash();
                    one.rejoin();
                }
                case 7 -> ids.stream().filter(_ -> random.nextBoolean()).forEach(id -> ack(one, id));
                default -> ids.forEach(id -> ack(one, id));
            }
        }

        void ack(Subscriber one, long id) {
            one.taker.ack(id);
            one.needed.remove(id);
            acked.add(id);
        }

        void seek(Subscriber one, long offset) {
            one.taker.unsubscribe();
            clients.apply(new SeekCommand(QUEUE, one.name, StartPosition.offset(offset)).forGroup(TENANT, GROUP));
            acked.addAll(one.needed.headSet(offset));
            one.needFrom(offset);
            one.rejoin();
        }

        void evict() {
            clients.apply(new EvictAckedCommand(QUEUE, anyOffset()).forGroup(TENANT, GROUP));
            assertThat(h.restored().stateHash()).isEqualTo(h.machine.stateHash());
            Taker reader = clients.subscribe(
                    QUEUE, 1_000, new SubscriptionSpec("", "", false).withStart(StartPosition.EARLIEST));
            clients.fanOut();
            TreeSet<Long> evicted = new TreeSet<>(stored);
            reader.ids().forEach(evicted::remove);
            reader.unsubscribe();
            stored.removeAll(evicted);

            assertThat(evicted).as("evicted messages").isSubsetOf(acked);
            subscribers.stream()
                    .filter(each -> each.deletionId == 0)
                    .forEach(each -> assertThat(evicted).noneMatch(each.needed::contains));
        }
    }
}
