package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gatewayrocketmq.PulledMessages.Pulled;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.Position;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One search of a topic, which has no index. It reads pages of the partitions in turn, the newest pages first. The
 * reads count towards the tenant's delivery rates, like pulls. <em>Confined to:</em> the connection's event loop.
 */
final class TopicScan {
    private static final int MAX_SCANNED_COUNT = 50_000;
    private static final int MAX_SCANNED_BYTES = 64 << 20;

    /** Clients wait 18 seconds for a query. */
    private static final int MAX_SCAN_MS = 10_000;

    /** The last message may exceed it. */
    private static final int MAX_FOUND_BYTES = 4 << 20;

    private static final int PAGE_COUNT = 256;
    private static final int READ_BYTES = 256 << 10;
    private static final int READ_WAIT_MS = 2_000;

    private final RocketLink link;
    private final Topic topic;
    private final Predicate<RocketMessage> matches;
    private final int maxCount;
    private final long endMs;

    /** Charges the found messages. */
    private final HeapCharge heap;

    private final ArrayDeque<Range> ranges = new ArrayDeque<>();
    private final List<Pulled> found = new ArrayList<>();
    private final Promise<List<Pulled>> outcome = Promise.promise();
    private long scannedCount;
    private long scannedBytes;

    /** The offsets of a partition from {@code from} to before {@code to}. */
    private record Range(int partition, long from, long to) {}

    TopicScan(RocketLink link, Topic topic, Predicate<RocketMessage> matches, int maxCount) {
        this.link = link;
        this.topic = topic;
        this.matches = matches;
        this.maxCount = maxCount;
        this.endMs = link.loop.nowMs() + MAX_SCAN_MS;
        this.heap = link.core.heap().part(0);
    }

    /** Reads one position. Call only one method, once. */
    Future<List<Pulled>> at(Position position) {
        Range range = new Range(position.partition(), position.offset(), position.offset() + 1);
        return run(link.loop
                .within(Groups.WAIT_MS, Offsets.find(link, topic, range.partition, StreamReader.NO_TIME))
                .map(place -> range.to < place.stableOffset() ? List.of(range) : List.of()));
    }

    /**
     * Searches the messages that were stored between two times, including both. At a limit, it leaves an event, and
     * fails unless it has found a message.
     */
    Future<List<Pulled>> between(long firstMs, long lastMs) {
        Future<List<OffsetInfo>> firsts = Offsets.findAll(link, topic, Math.max(0, firstMs));
        Future<List<OffsetInfo>> ends = Offsets.findAll(link, topic, Math.clamp(lastMs, 0, Long.MAX_VALUE - 1) + 1);
        return run(link.loop.within(Groups.WAIT_MS, Future.all(firsts, ends)).map(both -> {
            List<Range> all = new ArrayList<>();
            for (int partition = 0; partition < topic.partitions(); partition++) {
                OffsetInfo end = ends.result().get(partition);
                long from = firsts.result().get(partition).offset() - 1;
                all.add(new Range(partition, from, Math.min(end.offset(), end.stableOffset()) - 1));
            }
            return all;
        }));
    }

    private Future<List<Pulled>> run(Future<List<Range>> wanted) {
        wanted.onComplete(
                all -> {
                    all.stream().filter(range -> range.from < range.to).forEach(ranges::add);
                    next();
                },
                outcome::fail);
        return outcome.future().andThen(ended -> heap.close());
    }

    private void next() {
        if (ranges.isEmpty() || found.size() >= maxCount) {
            outcome.complete(found);
        } else if (scannedCount >= MAX_SCANNED_COUNT
                || scannedBytes >= MAX_SCANNED_BYTES
                || heap.bytes() >= MAX_FOUND_BYTES
                || link.loop.nowMs() >= endMs) {
            giveUp();
        } else {
            Range range = ranges.remove();
            long from = Math.max(range.from, range.to - PAGE_COUNT);
            if (from > range.from) {
                ranges.add(new Range(range.partition, range.from, from));
            }
            read(new Range(range.partition, from, range.to))
                    .onComplete(done -> link.loop.services.execute(this::next), outcome::fail);
        }
    }

    private void giveUp() {
        String problem = "a lookup in topic " + topic.name() + " has reached its limit, and may have missed messages,"
                + " since Sluice has no index of keys: query a shorter time, or use the offsetMsgId";
        if (found.isEmpty()) {
            outcome.fail(new Declined(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, problem));
        } else {
            link.report(problem);
            outcome.complete(found);
        }
    }

    /** Reads the beginning of a page. Its rest is read next. */
    private Future<Void> read(Range page) {
        int count = (int) (page.to - page.from);
        PulledMessages.Wanted wanted = new PulledMessages.Wanted(topic, page.partition, count, null);
        return link.core
                .streams()
                .pollConcurrently(
                        topic.from(page.partition, page.from, READ_BYTES, count).ignoringPause(),
                        READ_WAIT_MS,
                        () -> new PulledMessages(link.wire, wanted, MessageFilter.ALL, null))
                .map(polled -> {
                    long next;
                    if (polled.filled() instanceof PulledMessages read) {
                        read.drop();
                        read.found.stream()
                                .filter(each -> each.place().offset() < page.to)
                                .forEach(this::check);
                        next = read.nextOffset;
                    } else {
                        // Retention or compaction has left a gap, or the read has waited for a rate.
                        OffsetInfo place = Offsets.reached(polled.places().getFirst());
                        next = Math.max(place.firstOffset(), place.offset()) - 1;
                    }
                    scannedCount += next > page.from ? Math.min(next - page.from, count) : PAGE_COUNT;
                    if (next < page.to) {
                        ranges.addFirst(new Range(page.partition, Math.max(next, page.from), page.to));
                    }
                    return null;
                });
    }

    private void check(Pulled each) {
        long bytes =
                each.message().body().length + Command.heapBytes(each.message().properties());
        scannedBytes += bytes;
        if (found.size() < maxCount && matches.test(each.message())) {
            String refusal = heap.refusal(bytes);
            if (refusal != null) {
                throw Declined.unavailable(refusal);
            }
            heap.add(bytes);
            found.add(each);
        }
    }
}
