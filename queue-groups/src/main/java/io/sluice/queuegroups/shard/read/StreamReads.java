package io.sluice.queuegroups.shard.read;

import io.sluice.queuegroups.api.LinkRead;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.machine.StreamLookup;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the {@link StreamRead}s of one replica. Requests of the kind LOOK wait here, outside the machine and the log.
 *
 * <p><em>Invariants:</em> a reader has at most one waiting LOOK. A deposed leader may still respond, with a prefix of
 * the real stream. So a search, and a cursor beyond the end, get their response only after a {@link LeadProof}.
 * <em>Confined to:</em> the shard's context.
 */
public final class StreamReads {
    /** After a change that brought too little. Otherwise each publish would cost a look for each such reader. */
    private static final int LOOK_AGAIN_MS = 10;

    private static final int CURSOR_HEAP_BYTES = 350;

    private final ReadHost host;
    private final StoredMessageReader messages;
    private final LookupScheduler turns;
    private final LeadProof proof;
    private final RecentReaders recent;
    private final LongConsumer watcher;
    private final Map<ClientKey, Wait> byReader = new HashMap<>();
    private final Map<Long, Set<Wait>> byQueue = new HashMap<>();

    public StreamReads(ReadHost host, StoredMessageReader messages) {
        this.host = host;
        this.messages = messages;
        this.turns = new LookupScheduler(host);
        this.proof = new LeadProof(host);
        this.recent = new RecentReaders(host);
        this.watcher = queueId -> host.execute(() -> changed(queueId));
    }

    public RecentReaders recent() {
        return recent;
    }

    /** Fails if this replica does not lead, or cannot read the messages. */
    public Future<StreamPage> answer(StreamRead request) {
        return answer(request, request.tenantId());
    }

    /** As {@link #answer(StreamRead)}. Also fails unless the link's offer covers all streams of the request now. */
    public Future<StreamPage> answer(LinkRead linked, TenantLookup tenants) {
        LinkRead.Grant grant = tenants.grantOf(linked.read().tenantId(), linked.linkId());
        return grant != null && grant.covers(linked)
                ? answer(linked.read(), grant.ownerId())
                : Future.failedFuture("the link has no offer for this stream");
    }

    /** @param ownerId the tenant that has the streams. The tenant of the request pays for the read */
    private Future<StreamPage> answer(StreamRead request, long ownerId) {
        ClientKey reader = new ClientKey(request.origin(), request.reader());
        recent.note(request);
        Wait earlier = byReader.get(reader);
        if (earlier != null) {
            earlier.end();
        }
        long heapBytes = (long) CURSOR_HEAP_BYTES * request.cursors().size();
        host.charge(request.tenantId(), heapBytes);
        Future<StreamPage> page = switch (request.kind()) {
            case LOOK ->
                request.waitMs() > 0
                        ? new Wait(reader, request, ownerId).begin()
                        : lookUp(request, ownerId).map(found -> new StreamPage(found.parts()));
            case READ, READ_AHEAD ->
                lookUp(request, ownerId).compose(found -> here(new PageLoad(found, host::nowMs).from(messages)));
            case SEARCH ->
                lookUpProven(request, ownerId).compose(found -> here(new TimeScan(found, host::nowMs).from(messages)));
        };
        return page.onComplete(done -> host.charge(request.tenantId(), -heapBytes));
    }

    private Future<StreamLookup> lookUp(StreamRead request, long ownerId) {
        return lookUpOnce(request, ownerId)
                .compose(found -> isBeyondEnd(found) ? lookUpProven(request, ownerId) : Future.succeededFuture(found));
    }

    private Future<StreamLookup> lookUpProven(StreamRead request, long ownerId) {
        return proof.prove().compose(proven -> lookUpOnce(request, ownerId));
    }

    private Future<StreamLookup> lookUpOnce(StreamRead request, long ownerId) {
        StreamLookup lookup = new StreamLookup(request, ownerId, watcher);
        return host.leads()
                ? turns.run(lookup).map(lookup)
                : Future.failedFuture("this node is not the leader of the shard");
    }

    private static boolean isBeyondEnd(StreamLookup found) {
        for (int i = 0; i < found.parts().size(); i++) {
            Part part = found.parts().get(i);
            if (!part.isUnavailable() && found.request().cursors().get(i).offset() > part.endOffset()) {
                return true;
            }
        }
        return false;
    }

    private Future<StreamPage> here(Future<StreamPage> loaded) {
        Promise<StreamPage> page = Promise.promise();
        loaded.onComplete(result -> host.execute(() -> page.handle(result)));
        return page.future().onFailure(host::unreadable);
    }

    private void changed(long queueId) {
        List.copyOf(byQueue.getOrDefault(queueId, Set.of())).forEach(Wait::look);
    }

    /** A look that is repeated whenever one of its streams changes. */
    private final class Wait {
        private final ClientKey reader;
        private final StreamRead request;
        private final long ownerId;
        private final Promise<StreamPage> reply = Promise.promise();
        private Runnable cancelTimer = () -> {};
        private @Nullable StreamPage last;
        private boolean busy;
        private boolean outdated;
        private boolean over;

        Wait(ClientKey reader, StreamRead request, long ownerId) {
            this.ownerId = ownerId;
            this.reader = reader;
            this.request = request;
        }

        /** It is listed before its first look, so that it misses no change. */
        Future<StreamPage> begin() {
            byReader.put(reader, this);
            for (Cursor cursor : request.cursors()) {
                byQueue.computeIfAbsent(cursor.queueId(), any -> new LinkedHashSet<>(2))
                        .add(this);
            }
            cancelTimer = host.after(Math.min(request.waitMs(), StreamRead.MAX_WAIT_MS), this::end);
            look();
            return reply.future();
        }

        void look() {
            outdated = busy;
            if (!busy && !over) {
                busy = true;
                lookUp(request, ownerId).onComplete(this::looked);
            }
        }

        private void looked(AsyncResult<StreamLookup> result) {
            if (result.failed()) {
                reply.tryFail(result.cause());
                end();
                return;
            }
            boolean first = last == null;
            last = new StreamPage(result.result().parts());
            if (over || suffices(last)) {
                end();
            } else if (first) {
                resume();
            } else {
                host.after(LOOK_AGAIN_MS, this::resume);
            }
        }

        private void resume() {
            busy = false;
            if (outdated) {
                look();
            }
        }

        private boolean suffices(StreamPage page) {
            long bytes = 0;
            for (int i = 0; i < page.parts().size(); i++) {
                Cursor cursor = request.cursors().get(i);
                Part part = page.parts().get(i);
                if (part.requiresCursorMove(cursor.offset())) {
                    return true;
                }
                bytes += Math.min(part.unread().bytes(), cursor.maxBytes());
            }
            return bytes >= request.minBytes();
        }

        /** Replies with the last look, or with the first one when that is done. */
        void end() {
            if (!over) {
                over = true;
                cancelTimer.run();
                byReader.remove(reader);
                for (Cursor cursor : request.cursors()) {
                    byQueue.computeIfPresent(
                            cursor.queueId(), (id, waits) -> waits.remove(this) && waits.isEmpty() ? null : waits);
                }
            }
            if (last != null) {
                reply.tryComplete(last);
            }
        }
    }
}
