package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.Operations.Page;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp.message.LeavingMessage;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Received;
import io.vertx.core.Future;
import java.util.ArrayDeque;

/** A link that is sent copies of a queue's ready messages, a page at a time, until it reaches their end. */
final class BrowserLink implements LinkRole {
    private static final int PAGE_COUNT = 256;

    private final LinkEnd link;
    private final QueueAddress queue;
    private final String where;
    private final ArrayDeque<LeavingMessage> page = new ArrayDeque<>();
    private long after;
    private boolean asking;
    private boolean atEnd;

    BrowserLink(LinkEnd link, QueueAddress queue, String where) {
        this.link = link;
        this.queue = queue;
        this.where = where;
    }

    @Override
    public void pump() {
        while (!page.isEmpty() && link.canSend()) {
            Reservation room = link.reserve(page.element().grownBytes());
            if (room == null) {
                return;
            }
            link.send(take(), null, room);
        }
        if (link.credit == 0 || page.isEmpty() && atEnd) {
            link.drained();
        } else if (page.isEmpty() && !asking && link.canSend()) {
            asking = true;
            link.connection
                    .gateway
                    .requests
                    .ask(session -> session.browse(queue.toString(), after, PAGE_COUNT, where))
                    .onSuccess(this::read)
                    .onFailure(cause -> link.fail(AmqpFault.of(cause)));
        }
    }

    private void read(Page browsed) {
        if (link.role == null) {
            return;
        }
        asking = false;
        after = browsed.next();
        atEnd = after == 0;
        for (Received.Item item : browsed.items()) {
            LeavingMessage message = new LeavingMessage(
                    item.message(),
                    item.message().position(),
                    item.publishedMs(),
                    item.deliveryCount() == 0,
                    item.failureCount());
            link.connection.wire.chargeUnsent(message.heapBytes());
            page.add(message);
        }
        pump();
    }

    private LeavingMessage take() {
        LeavingMessage next = page.remove();
        link.connection.wire.chargeUnsent(-next.heapBytes());
        return next;
    }

    @Override
    public Future<Void> close(boolean forGood) {
        return Future.succeededFuture();
    }

    @Override
    public void abandon() {
        while (!page.isEmpty()) {
            take();
        }
    }
}
