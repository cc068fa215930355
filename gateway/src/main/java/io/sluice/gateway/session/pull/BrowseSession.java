package io.sluice.gateway.session.pull;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Operations.Page;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SelectorEvaluator;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves the BROWSE requests of one session, one at a time. Each returns a <em>page</em>: some ready messages of a
 * queue, which stay in it, and the cursor at which to continue. Each request costs an operation, and the messages that
 * it reads count towards the tenant's delivery rate.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class BrowseSession {

    /** The limit on the selector's evaluation steps for one page, since the event loop evaluates the selector. */
    private static final int MAX_SELECTOR_STEPS = 200_000;

    /** The bits of a page cursor that address a message. The higher bits contain the partition number. */
    private static final int CURSOR_BITS = 54;

    private static final byte[] NO_RECEIPT = {};

    private final SessionScope scope;
    private final PageReads pages;

    public BrowseSession(SessionScope scope) {
        this.scope = scope;
        this.pages = new PageReads(scope);
    }

    /**
     * Returns one page of ready messages, from one partition. A page may be empty although more pages follow; the last
     * page has the cursor 0.
     *
     * @param after the cursor from the previous page, or 0
     * @param maxMessages how many messages to read before the selector is applied; clamped to the protocol's range
     * @param where a selector for the messages, or empty
     * @throws Refusal if the selector is not allowed, another BROWSE is pending, or a rate or the memory prevents it
     */
    public Future<Page> browse(QueueRef named, long after, int maxMessages, String where) {
        scope.require(Features.SUBSCRIPTION_OPTIONS, "BROWSE");
        PartitionedQueue partitioned = PartitionedQueue.of(scope, named);
        List<QueueRef> partitions = partitioned == null ? List.of(named) : partitioned.partitions();
        int partition = (int) Math.min(partitions.size() - 1, after >>> CURSOR_BITS);
        long base = (long) partition << CURSOR_BITS;
        long nextPartitionCursor = partition + 1 < partitions.size() ? base + (1L << CURSOR_BITS) : 0;
        QueueRef queue = partitions.get(partition);
        admit(where);

        int max = Math.max(1, Math.min(maxMessages, Receive.MAX_MESSAGES));
        Peek peek = new Peek(
                scope.principal.tenantId(),
                queue.groupId(),
                queue.queueId(),
                Peek.Part.READY,
                after - base,
                max,
                /* content= */ true,
                /* whole= */ true);
        return pages.read(
                        () -> scope.loop.node().router().peek(queue.shard(), peek),
                        read -> read.messages().stream().map(InspectedMessage::content),
                        "there is no queue " + named.address())
                .map(read -> {
                    Page page = select(where, read);
                    return new Page(page.next() == 0 ? nextPartitionCursor : base + page.next(), page.items());
                });
    }

    private void admit(String where) {
        String problem = Selector.problem(where);
        if (problem != null || Selector.parse(where).readsBody()) {
            throw Refusal.of(
                    ErrorCode.FORBIDDEN, problem == null ? "browsing has no XPATH: select by headers" : problem);
        } else if (!pages.isReady() || scope.flow.deliverThrottle.paused()) {
            String reason = "another BROWSE is open, or this tenant's deliveries are throttled; try again";
            throw new Refusal(ErrorCode.THROTTLED, reason, PageReads.RETRY_MS);
        }
        scope.takeOperations(1);
    }

    /** Returns the messages that match the selector. The page ends early if the evaluation takes too many steps. */
    private static Page select(String where, PeekedMessages page) {
        Selector selector = Selector.parse(where);
        List<Received.Item> items = new ArrayList<>();
        int steps = 0;
        for (InspectedMessage message : page.messages()) {
            SelectorEvaluator evaluator = new SelectorEvaluator(message.content(), 0, message.publishedMs());
            if (evaluator.matches(selector)) {
                items.add(new Received.Item(
                        NO_RECEIPT,
                        message.deliveries(),
                        message.publishedMs(),
                        /* firstDeliveredMs= */ 0,
                        message.deadLetter(),
                        message.content(),
                        /* offset= */ 0,
                        message.failures()));
            }
            steps += evaluator.steps();
            if (steps > MAX_SELECTOR_STEPS) {
                return new Page(message.place(), items);
            }
        }
        return new Page(page.next(), items);
    }
}
