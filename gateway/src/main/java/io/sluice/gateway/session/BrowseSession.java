package io.sluice.gateway.session;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SelectorEvaluator;
import io.sluice.protocol.frame.Browse;
import io.sluice.protocol.frame.Browsed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.AsyncResult;
import io.vertx.core.eventbus.ReplyException;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves the BROWSE requests of one session, one at a time. Each costs an operation, and what it reads counts towards
 * the tenant's delivery rate.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class BrowseSession {
    private static final int RETRY_MS = 50;
    private static final int PAGE_BYTES = 1 << 20;

    /** Of a selector on one page, which the event loop evaluates. */
    private static final int MOST_STEPS = 200_000;

    /** In a queue with partitions, the higher bits of a place name the partition. */
    private static final int PLACE_BITS = 54;

    private static final byte[] NO_RECEIPT = {};

    private final SessionScope scope;
    private boolean busy;

    BrowseSession(SessionScope scope) {
        this.scope = scope;
    }

    void browse(Browse request, QueueRef named) {
        PartitionedQueue divided = PartitionedQueue.of(scope, named);
        List<QueueRef> parts = divided == null ? List.of(named) : divided.parts();
        int partition = (int) Math.min(parts.size() - 1, request.after() >>> PLACE_BITS);
        long base = (long) partition << PLACE_BITS;
        long following = partition + 1 < parts.size() ? base + (1L << PLACE_BITS) : 0;
        QueueRef queue = parts.get(partition);
        int id = request.requestId();
        String problem = Selector.problem(request.where());
        if (problem != null || Selector.parse(request.where()).readsBody()) {
            scope.refuse(
                    id, ErrorCode.FORBIDDEN, problem == null ? "browsing has no XPATH: select by headers" : problem);
        } else if (busy
                || scope.flow.deliverPace.paused()
                || !scope.peer.writable()
                || scope.peer.memory().unsent().mustWaitFor(PAGE_BYTES)) {
            String reason = "another BROWSE is open, or this tenant's deliveries are held back; ask again";
            scope.link.send(new Failure(id, ErrorCode.THROTTLED, reason, RETRY_MS));
        } else if (scope.takeOperations(id, 1)) {
            busy = true;
            scope.peer.memory().unsent().add(PAGE_BYTES);
            int most = Math.max(1, Math.min(request.maxMessages(), Receive.MAX_MESSAGES));
            Peek peek = new Peek(
                    scope.principal.tenantId(),
                    queue.groupId(),
                    queue.queueId(),
                    Peek.Part.READY,
                    request.after() - base,
                    most,
                    true,
                    true);
            scope.loop
                    .router()
                    .peek(queue.shard(), peek)
                    .onComplete(result -> scope.loop.execute(() -> answer(request, result, base, following)));
        }
    }

    /** @param base the first place of the partition, and {@code following} that of the next one, or 0 */
    private void answer(Browse request, AsyncResult<PeekedMessages> result, long base, long following) {
        busy = false;
        scope.peer.memory().unsent().give(PAGE_BYTES);
        long bytes = result.succeeded() ? bytesOf(result.result().messages()) : 0;
        if (bytes > PAGE_BYTES && scope.peer.memory().unsent().mustWaitFor(bytes)) {
            String reason = "the node is short of memory, and this tenant's clients hold much of it; ask again";
            scope.link.send(new Failure(request.requestId(), ErrorCode.THROTTLED, reason, RETRY_MS));
        } else if (result.succeeded()) {
            charge(result.result().messages());
            Browsed page = select(request, result.result());
            scope.link.send(
                    new Browsed(page.requestId(), page.next() == 0 ? following : base + page.next(), page.items()));
        } else if (result.cause() instanceof ReplyException refused
                && refused.failureCode() == ErrorCode.NOT_FOUND.wire()) {
            scope.refuse(request.requestId(), ErrorCode.NOT_FOUND, "there is no queue " + request.queue());
        } else {
            scope.refuse(request.requestId(), ErrorCode.UNAVAILABLE, "the queue's shard does not answer; ask again");
        }
    }

    private static long bytesOf(List<InspectedMessage> read) {
        return read.stream().mapToLong(message -> message.content().remaining()).sum();
    }

    private void charge(List<InspectedMessage> read) {
        long bytes = bytesOf(read);
        if (bytes > 0 && scope.flow.gate.takeDeliver(read.size(), bytes) instanceof Verdict.Paced paced) {
            scope.flow.deliverPace.pause(paced);
        }
    }

    private static Browsed select(Browse request, PeekedMessages page) {
        Selector selector = Selector.parse(request.where());
        List<Received.Item> items = new ArrayList<>();
        int steps = 0;
        for (InspectedMessage message : page.messages()) {
            SelectorEvaluator evaluator = new SelectorEvaluator(message.content(), 0, message.publishedMs());
            if (evaluator.matches(selector)) {
                items.add(new Received.Item(
                        NO_RECEIPT,
                        message.deliveries(),
                        message.publishedMs(),
                        0,
                        message.deadLetter(),
                        message.content(),
                        0,
                        message.failures()));
            }
            steps += evaluator.steps();
            if (steps > MOST_STEPS) {
                return new Browsed(request.requestId(), message.place(), items);
            }
        }
        return new Browsed(request.requestId(), page.next(), items);
    }
}
