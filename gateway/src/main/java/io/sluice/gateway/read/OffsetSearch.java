package io.sluice.gateway.read;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Search;
import io.sluice.gateway.spi.StreamReader.Status;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches the shards for offsets, in steps, until each stream has its result. Each step counts as one operation of the
 * tenant.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class OffsetSearch {
    /**
     * How long to retry an unavailable shard. That is longer than an election, because some clients would not retry.
     */
    private static final int OUTAGE_MS = 4_000;
    /** The time limit of a search, which is shorter than the clients' timeouts. */
    private static final int TIMEOUT_MS = 20_000;

    final Promise<List<OffsetInfo>> result = Promise.promise();
    private final ReadScope scope;
    private final List<Item> items = new ArrayList<>();
    private final long beganMs;
    private int openCount;
    private boolean retries;

    private static final class Item {
        final Search search;
        long queueId;
        long offset;

        @Nullable
        OffsetInfo place;

        @Nullable
        GreatestTime greatest;

        Item(Search search) {
            this.search = search;
        }

        /** Starts the search of this stream, or restarts it if the stream was recreated. */
        void begin(long id) {
            queueId = id;
            offset = 0;
            greatest = search.timeMs() == StreamRead.GREATEST_TIME ? new GreatestTime() : null;
        }

        long wantedMs() {
            return greatest == null ? search.timeMs() : greatest.wantedMs();
        }

        void searched(OffsetInfo found) {
            place = greatest == null ? found : greatest.searched(found);
            offset = greatest == null ? 0 : greatest.fromOffset();
        }
    }

    OffsetSearch(ReadScope scope, List<Search> searches) {
        this.scope = scope;
        this.beganMs = scope.nowMs();
        searches.forEach(search -> items.add(new Item(search)));
    }

    void step() {
        if (result.future().isComplete() || scope.flow().operations.holds(this::step)) {
            return;
        }
        scope.flow().operations.charge(1);
        Map<Integer, Map<Item, Cursor>> byShard = new LinkedHashMap<>();
        items.stream().filter(item -> item.place == null).forEach(item -> locate(item, byShard));
        openCount = byShard.size();
        retries = false;
        byShard.forEach((shard, asked) -> scope.ask(
                shard,
                StreamRead.search(scope.tenantId(), List.copyOf(asked.values())),
                parts -> answered(List.copyOf(asked.keySet()), parts)));
        if (byShard.isEmpty()) {
            endStep();
        }
    }

    private void locate(Item item, Map<Integer, Map<Item, Cursor>> byShard) {
        QueueRef queue = scope.locate(item.search.stream());
        if (queue == null) {
            item.place = OffsetInfo.of(Status.NOT_FOUND);
            return;
        }
        if (item.queueId != queue.queueId()) {
            item.begin(queue.queueId());
        }
        byShard.computeIfAbsent(queue.shard(), any -> new LinkedHashMap<>())
                .put(
                        item,
                        new Cursor(
                                queue.groupId(),
                                item.queueId,
                                item.offset,
                                /* maxCount= */ 0,
                                /* maxBytes= */ 0,
                                item.wantedMs(),
                                item.search.uncommitted() && scope.hasTransactions()));
    }

    private void answered(List<Item> asked, List<Part> parts) {
        long elapsedMs = scope.nowMs() - beganMs;
        for (int i = 0; i < parts.size(); i++) {
            Item item = asked.get(i);
            Part part = parts.get(i);
            if (!part.isUnavailable() && (part.timeMs() != StreamRead.NO_TIME || part.offset() == part.endOffset())) {
                item.searched(new OffsetInfo(
                        Status.OK,
                        part.firstOffset(),
                        part.endOffset(),
                        part.offset(),
                        part.timeMs(),
                        part.unread().bytes(),
                        part.stableOffset()));
            } else if (part.isUnavailable()) {
                retries = true;
            } else {
                item.offset = part.offset();
            }
            if (item.place == null && elapsedMs >= (part.isUnavailable() ? OUTAGE_MS : TIMEOUT_MS)) {
                item.place = OffsetInfo.of(Status.UNAVAILABLE);
            }
        }
        if (--openCount == 0) {
            endStep();
        }
    }

    private void endStep() {
        if (items.stream().anyMatch(item -> item.place == null)) {
            scope.loop().timers().after(retries ? ReadScope.RETRY_MS : 0, this::step);
        } else {
            result.tryComplete(items.stream()
                    .map(item -> Objects.requireNonNull(item.place))
                    .toList());
        }
    }
}
