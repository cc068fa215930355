package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.EvictAckedCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.queue.topic.AckedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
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

    /** Message keys make many runs, and so sealed chunks. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void noEvictionRemovesAMessageThatNobodyHasAcked(long seed) {
        Random random = new Random(seed);
        TreeSet<Long> neverAcked = new TreeSet<>();
        for (int life = 0; life < 6; life++) {
            publishKeys(random.nextInt(3), neverAcked);
            Taker taker = join("a", random.nextInt(3) == 0 ? StartPosition.EARLIEST : StartPosition.LATEST);
            for (int step = 0; step < 4; step++) {
                publishKeys(random.nextInt(5) == 0 ? 600 : random.nextInt(9), neverAcked);
                if (random.nextInt(3) > 0) {
                    taker.ids().forEach(neverAcked::remove);
                    taker.ackAll();
                }
                clients.apply(new EvictAckedCommand(QUEUE, random.nextLong(published + 2)).forGroup(TENANT, GROUP));
                assertThat(h.restored().stateHash()).isEqualTo(h.machine.stateHash());
            }
            taker.unsubscribe();
            delete("a");
            assertThat(new TreeSet<>(evictAll()).containsAll(neverAcked)).isTrue();
        }
    }

    private void publishKeys(int count, TreeSet<Long> ids) {
        List<Messages.Spec> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ids.add(++published);
            messages.add(new Messages.Spec(published, "k" + i, 0, 0, 8));
        }
        if (count > 0) {
            clients.send(QUEUE, messages);
        }
    }
}
