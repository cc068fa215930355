package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static io.sluice.queuegroups.machine.Harness.publish;
import static io.sluice.queuegroups.machine.Harness.requeue;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.Peek.Part;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeekTest {
    private static final int MANY = 2 * RunDeque.CHUNK_RUNS + 100;

    private final Harness h = new Harness();
    private int producer;

    @BeforeEach
    void openProducer() {
        h.queue(10, QueueOptions.DEFAULT);
        producer = h.openProducer(100);
    }

    private List<StoredMessage> peek(Part part, long after, int max) {
        return Objects.requireNonNull(h.machine.queues().peek(new Peek(TENANT, GROUP, 10, part, after, max, true)));
    }

    private List<Long> idsOf(List<StoredMessage> messages) {
        return messages.stream()
                .map(message -> {
                    EntryMessages entry = EntryMessages.of(h.log.get(message.index()));
                    return Messages.id(entry.slice(message.ordinal(), 1), 0);
                })
                .toList();
    }

    private List<Long> pages(Part part, int max) {
        List<Long> ids = new ArrayList<>();
        long after = 0;
        for (List<StoredMessage> page = peek(part, 0, max); !page.isEmpty(); page = peek(part, after, max)) {
            assertThat(page).hasSizeLessThanOrEqualTo(max);
            ids.addAll(idsOf(page));
            after = page.get(page.size() - 1).peekIndex();
        }
        return ids;
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void showsEachMessageOfALongQueueOnceInOrderAndChangesNothing() {
        for (int i = 1; i <= MANY; i++) {
            h.apply(publish(100, producer, 3L * i - 2, false, 10, plain(3L * i - 2, 3)));
        }
        long before = h.machine.stateHash();
        assertThat(pages(Part.READY, 100)).isEqualTo(range(1, 3 * MANY));
        assertThat(h.machine.stateHash()).isEqualTo(before);
    }

    @Test
    void showsWhatWaitsForItsTimeInTheOrderInWhichItComes() {
        for (int i = 1; i <= MANY; i++) {
            h.apply(publish(100, producer, i, false, 10, List.of(new Messages.Spec(i, "", 0, i % 2 + 1, 8))));
        }
        assertThat(peek(Part.READY, 0, 100)).isEmpty();
        assertThat(pages(Part.DELAYED, 7)).hasSize(MANY).startsWith(2L, 4L).endsWith((long) MANY - 1);
    }

    @Test
    void showsWhatConsumersHaveAndWhatCameBackWithItsCounts() {
        h.apply(publish(100, producer, 1, false, 10, plain(1, 10)));
        int first = only(h.apply(h.subscribe(1, 10, 4)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
        h.apply(h.subscribe(2, 10, 3));
        assertThat(pages(Part.UNACKED, 2)).isEqualTo(range(1, 7));
        assertThat(pages(Part.READY, 2)).isEqualTo(range(8, 10));

        h.apply(h.settle(1, first, 1, requeue(2, 2, 60_000)));
        StoredMessage back = peek(Part.READY, 0, 1).get(0);
        assertThat(idsOf(List.of(back))).containsExactly(2L);
        assertThat(back.deliveries()).isEqualTo(1);
        assertThat(back.failures()).isEqualTo(1);
    }

    @Test
    void showsTheOldestMessageOfEachLaneInPages() {
        h.queue(10, QueueOptions.DEFAULT.with(QueueOption.FAIR_BY, "key"));
        for (int i = 1; i <= 30; i++) {
            h.apply(publish(100, producer, i, false, 10, List.of(new Messages.Spec(i, "k" + i % 10, 0, 0, 8))));
        }
        assertThat(pages(Part.LANES, 3)).isEqualTo(range(1, 10));
    }

    @Test
    void showsAStreamNewestFirstBackToItsRetention() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queue(10, QueueOptions.DEFAULT.with(Map.of("form", "stream", "maxMessages", 3 * MANY - 4)));
        assertThat(peek(Part.NEWEST, 0, 10)).isEmpty();
        for (int i = 1; i <= MANY; i++) {
            h.apply(publish(100, producer, 3L * i - 2, false, 10, plain(3L * i - 2, 3)));
        }
        assertThat(pages(Part.NEWEST, 100)).isEqualTo(range(5, 3 * MANY).reversed());
        assertThat(peek(Part.NEWEST, 9, 2)).extracting(StoredMessage::peekIndex).containsExactly(8L, 7L);
        assertThat(peek(Part.NEWEST, 2, 10)).isEmpty();
    }

    @Test
    void fillsAPageOfNewestMessagesAcrossTheGapsOfACompactedStream() {
        CompactedStream stream = new CompactedStream();
        for (int i = 1; i <= 200; i++) {
            stream.send(i % 37 < 2 ? "own" + i : "shared");
        }
        stream.compactAfter(3_600_000);
        List<Long> kept = stream.offsets().reversed();
        assertThat(kept).hasSize(12).startsWith(200L, 186L, 185L, 149L);
        for (long before = 1; before <= 202; before++) {
            long end = before;
            assertThat(stream.queue().peek(Part.NEWEST, end, 4))
                    .extracting(StoredMessage::peekIndex)
                    .isEqualTo(kept.stream()
                            .filter(offset -> offset < end)
                            .limit(4)
                            .toList());
        }
    }

    @Test
    void findsNoQueueThatIsNotThere() {
        assertThat(h.machine.queues().peek(new Peek(TENANT, GROUP, 11, Part.READY, 0, 1, true)))
                .isNull();
    }
}
