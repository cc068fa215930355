package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Search;
import io.sluice.gateway.spi.StreamReader.Status;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.vertx.core.Future;
import java.util.List;

/** Finds the ends of a partition. It waits through an election. <em>Confined to:</em> the connection's event loop. */
final class PartitionEnd {
    private final PulsarLink link;
    private final Topic topic;

    PartitionEnd(PulsarLink link, Topic topic) {
        this.link = link;
        this.topic = topic;
    }

    private Future<OffsetInfo> bounds() {
        List<Search> search = List.of(new Search(topic.address(), StreamReader.NO_TIME));
        return link.gateway.requests.ask(core -> link.core
                .streams()
                .searchOffsets(search)
                .map(places -> {
                    if (places.get(0).status() != Status.OK) {
                        throw Refusal.of(ErrorCode.UNAVAILABLE, "the partition's shard does not respond: try again");
                    }
                    return places.get(0);
                }));
    }

    /** Completes with the lowest offset that the partition retains. */
    Future<Long> firstOffset() {
        return bounds().map(OffsetInfo::firstOffset);
    }

    /** Completes with that position, or with the end if the position is an offset beyond it. */
    Future<StartPosition> atMost(StartPosition position) {
        return position.kind() == StartPosition.Kind.OFFSET
                ? bounds().map(place -> StartPosition.offset(Math.min(position.value(), place.endOffset())))
                : Future.succeededFuture(position);
    }

    /**
     * Completes with the offset of the last message that a subscription gets, or with 0 if there is none. Readers wait
     * for that message. It is not at the end if the partition ends with an aborted transaction of Kafka.
     */
    Future<Long> lastOffset() {
        return bounds().compose(place -> {
            long end = place.stableOffset();
            return search(place.firstOffset(), end, end - 1, end)
                    .map(after -> after > place.firstOffset() ? after - 1 : 0);
        });
    }

    /** Finds the lowest offset in {@code [low, high]} from which on no message before the end is readable. */
    private Future<Long> search(long low, long high, long probe, long end) {
        if (low >= high) {
            return Future.succeededFuture(high);
        }
        From from = new From(topic.address(), topic.ledger(), probe, 1);
        return link.core.streams().peekOffsets(from).compose(next -> {
            // Without an answer, the message counts as readable. A reader then waits, and does not stop early.
            return next.status() != Status.OK || next.offset() < end
                    ? search(probe + 1, high, (probe + 1 + high) >>> 1, end)
                    : search(low, probe, (low + probe) >>> 1, end);
        });
    }
}
