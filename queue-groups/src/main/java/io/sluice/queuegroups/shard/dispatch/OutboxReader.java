package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.IntArrays;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the oldest messages of an outbox from the log. It does so in the tenant's slices, never on an event loop. A
 * scheduled or prepared message loses its deferral here, and the occurrence of a schedule gets its headers.
 *
 * <p>Safe for any thread.
 */
public final class OutboxReader {

    private final StoredMessageReader reader;
    private final int maxBytes;
    private final BooleanSupplier encrypts;

    /**
     * @param maxBytes of the messages of one command; a larger message travels alone
     * @param encrypts whether bodies are encrypted at rest. Headers are not, so the copy of a dead letter then does not
     *     get the reason of its failure
     */
    public OutboxReader(StoredMessageReader reader, int maxBytes, BooleanSupplier encrypts) {
        this.encrypts = encrypts;
        this.reader = reader;
        this.maxBytes = maxBytes;
    }

    /** Completes on any thread. Fails if the messages were relocated meanwhile, and their entry was released. */
    public Future<ForwardCommand> read(OutboxHead head) {
        List<MessageRange> ranges = head.ranges();
        // The messages of a consolidated topic alternate between large entries. In this order, each is scanned once.
        int[] inLogOrder = IntStream.range(0, ranges.size()).toArray();
        IntArrays.stableSort(
                inLogOrder,
                (one, other) ->
                        Long.compare(ranges.get(one).index(), ranges.get(other).index()));
        List<Wanted> wanted = IntStream.of(inLogOrder)
                .mapToObj(ranges::get)
                .map(range -> new Wanted(head.id().tenantId(), range.index(), range.firstOrdinal(), range.count()))
                .toList();
        Stream<FailureRef> refs = encrypts.getAsBoolean() ? Stream.empty() : head.failures().values().stream();
        return FailureHeaders.read(reader, head.id().tenantId(), refs, Mode.COUNTED_BY_WORK)
                .compose(failures -> {
                    Reading reading = new Reading(head, inLogOrder, failures);
                    return reader.read(wanted, Mode.COUNTED_BY_WORK, reading).map(done -> reading.command());
                });
    }

    /**
     * One request. It copies the messages, so that their entries need not stay in memory. Once the copies exceed the
     * size of a command, it gives up the last ones in the order of the outbox.
     */
    private final class Reading implements StoredMessageReader.Receiver {
        private final OutboxHead head;
        private final int[] inLogOrder;
        private final Map<FailureRef, LastFailure> failures;
        /** The copied messages, by the number of their range in the head. */
        private final TreeMap<Integer, ArrayDeque<byte[]>> copies = new TreeMap<>();
        /** The ranges from this number on are not needed, because an earlier message was given up. */
        private int endRange = Integer.MAX_VALUE;

        private int count;
        private int bytes;

        Reading(OutboxHead head, int[] inLogOrder, Map<FailureRef, LastFailure> failures) {
            this.failures = failures;
            this.head = head;
            this.inLogOrder = inLogOrder;
        }

        ForwardCommand command() {
            ByteBuffer all = ByteBuffer.allocate(bytes);
            copies.values().forEach(range -> range.forEach(all::put));
            return new ForwardCommand(
                    head.id().toQueueId(),
                    head.id().groupId(),
                    head.firstPosition(),
                    count,
                    Math.min(count, head.refusableCount()),
                    head.subscription(),
                    all.flip());
        }

        @Override
        public boolean skips(int at) {
            return inLogOrder[at] >= endRange;
        }

        @Override
        public boolean take(int at, @Nullable ByteBuffer read) throws IOException {
            ByteBuffer stored = StoredMessageReader.required(read);
            int range = inLogOrder[at];
            for (int next = 0; next < stored.limit() && range < endRange; next += 4 + stored.getInt(next)) {
                byte[] copy = copy(stored.slice(next, 4 + stored.getInt(next)), range);
                copies.computeIfAbsent(range, any -> new ArrayDeque<>(1)).add(copy);
                count++;
                bytes += copy.length;
                while (count > 1 && bytes > maxBytes) {
                    giveUpLast();
                }
            }
            return true;
        }

        private byte[] copy(ByteBuffer stored, int range) {
            ByteBuffer message =
                    ScheduleSection.released(stored, head.dueTimes().getLong(range));
            DeadLetterRoute route = head.route();
            if (route != null) {
                DeadLetterOrigin origin = head.origins().get(range);
                message = route.copy(message, origin.reason(), origin.atMs());
                LastFailure failure = failures.get(head.failures().get(range));
                message = failure == null ? message : FailureHeaders.add(message, failure);
            }
            byte[] copy = new byte[message.remaining()];
            message.get(copy);
            return copy;
        }

        private void giveUpLast() {
            Map.Entry<Integer, ArrayDeque<byte[]>> last = copies.lastEntry();
            bytes -= last.getValue().removeLast().length;
            count--;
            endRange = last.getKey();
            if (last.getValue().isEmpty()) {
                copies.remove(endRange);
            }
        }
    }
}
