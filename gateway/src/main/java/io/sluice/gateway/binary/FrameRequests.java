package io.sluice.gateway.binary;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Resumption;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Browse;
import io.sluice.protocol.frame.Browsed;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.protocol.frame.ChangeRouting;
import io.sluice.protocol.frame.CheckPrepared;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Claimed;
import io.sluice.protocol.frame.Close;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Decide;
import io.sluice.protocol.frame.Decided;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.Declared;
import io.sluice.protocol.frame.DeferredListed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.FlushAcks;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.ListDeferred;
import io.sluice.protocol.frame.ListSchedules;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.PrefetchSet;
import io.sluice.protocol.frame.PresenceChanged;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.RoutingChanged;
import io.sluice.protocol.frame.Scheduled;
import io.sluice.protocol.frame.SchedulesListed;
import io.sluice.protocol.frame.SendReply;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.protocol.frame.Unrouted;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the frames of one client into operations, and their outcomes into frames. */
public record FrameRequests(ClientConnection connection, FrameLink link) {
    /** Messages in the frame must stay readable as long as they are reachable (unpooled memory). */
    public void accept(Frame frame) {
        if (frame instanceof Heartbeat) {
            connection.answerHeartbeat();
        } else if (frame instanceof Connect connect) {
            connect(connect);
        } else if (connection.principal() == null) {
            connection.broken("the first frame must be CONNECT, got " + frame.type());
        } else {
            connection.run(session -> serve(session, frame));
        }
    }

    private void connect(Connect connect) {
        if (connect.minVersion() > Connect.VERSION || connect.maxVersion() < Connect.VERSION) {
            connection.broken("this node speaks protocol version " + Connect.VERSION + ", the client "
                    + connect.minVersion() + " to " + connect.maxVersion());
            return;
        }
        Credential key = new Credential.Key(connect.tenant(), connect.key());
        int silenceMs = connection.silenceMs(connect.heartbeatMs());
        connection.open(new Login(key, connect.clientName(), silenceMs, connect.features(), connect.resumeToken()));
    }

    private void serve(Operations session, Frame frame) {
        if (frame instanceof Publish publish) {
            publish(session.producer(publish.handle(), "PUBLISH"), publish);
        } else if (frame instanceof Ack ack) {
            session.settle(ack.handle(), null, 0, ack.tags());
        } else if (frame instanceof Nack nack) {
            session.settle(
                    nack.handle(), nack.outcome(), RequeueReason.NONE, nack.delayMs(), nack.tags(), nack.reason());
        } else if (frame instanceof FlushAcks flush) {
            session.flushAcks(flush.handle());
        } else if (frame instanceof OpenProducer open) {
            new ProducerFrames().open(open);
        } else if (frame instanceof CloseProducer close) {
            Optional.ofNullable(session.producer(close.handle(), "CLOSE_PRODUCER"))
                    .ifPresent(producer -> producer.close(close.forget()));
        } else if (frame instanceof SetPrefetch wanted) {
            setPrefetch(session, wanted);
        } else if (frame instanceof Unsubscribe unsubscribe) {
            session.unsubscribe(unsubscribe.handle(), unsubscribe.delete());
        } else if (frame instanceof CancelReceive cancel) {
            session.cancelReceive(cancel.requestId());
        } else if (frame instanceof SendReply reply) {
            connection
                    .ask(ops -> ops.reply(reply.address(), reply.messages(), false))
                    .onFailure(cause -> refuse(reply.requestId(), cause));
        } else if (frame instanceof Close) {
            connection.logOut();
        } else if (!read(frame) && !manage(frame) && !serveDeferred(frame)) {
            connection.broken(frame.type() + " is not a frame that a client may send at this point");
        }
    }

    private static void publish(@Nullable ClientProducer producer, Publish it) {
        if (producer != null) {
            producer.append(new Batch(
                    it.flags(),
                    it.firstSequence(),
                    it.sections(),
                    it.receipts(),
                    it.messages(),
                    it.settlements(),
                    null));
        }
    }

    private void setPrefetch(Operations session, SetPrefetch it) {
        boolean grows = (it.flags() & SetPrefetch.GROW) != 0;
        boolean stops = (it.flags() & SetPrefetch.STOP) != 0;
        PrefetchRequest wish = new PrefetchRequest(it.prefetchCount(), it.prefetchBytes(), grows, stops);
        int id = it.requestId();
        if (id == 0) {
            session.setPrefetch(it.handle(), wish, null);
        } else {
            ask(id, ops -> ops.awaitPrefetch(it.handle(), wish), tag -> new PrefetchSet(id, it.handle(), tag));
        }
    }

    private boolean read(Frame frame) {
        if (frame instanceof Subscribe it) {
            consume(
                    it.requestId(),
                    ops -> ops.subscribe(it.queue(), it.subscription(), it.prefetchCount(), it.prefetchBytes()));
        } else if (frame instanceof ResumeConsumer it) {
            consume(
                    it.requestId(),
                    ops -> ops.resume(
                            it.queue(),
                            it.prefetchCount(),
                            it.prefetchBytes(),
                            new Resumption(it.consumerId(), it.lastTag(), it.repeatedFrames(), it.received())));
        } else if (frame instanceof Receive it) {
            int id = it.requestId();
            Pull pull = new Pull(it.queue(), it.spec(), it.maxMessages(), it.maxBytes(), it.waitMs(), it.leaseMs());
            ask(id, ops -> ops.receive(id, pull), got -> new Received(id, got.items(), got.partition()));
        } else if (frame instanceof SettleReceipts it) {
            int id = it.requestId();
            ask(
                    id,
                    ops -> ops.settleReceipts(
                            it.action(), RequeueReason.NONE, it.delayMs(), it.receipts(), it.reason()),
                    states -> new ReceiptsSettled(id, states));
        } else if (frame instanceof Browse it) {
            ask(
                    it.requestId(),
                    ops -> ops.browse(it.queue(), it.after(), it.maxMessages(), it.where()),
                    page -> new Browsed(it.requestId(), page.next(), page.items()));
        } else {
            return false;
        }
        return true;
    }

    private void consume(int id, Function<Operations, Future<SubscribeResult>> request) {
        ask(
                id,
                request,
                it -> new Subscribed(
                        id,
                        it.handle(),
                        it.consumerId(),
                        it.prefetchCount(),
                        it.prefetchBytes(),
                        it.ordersByKey(),
                        it.bounds(),
                        it.retainsMessages()));
    }

    private boolean serveDeferred(Frame frame) {
        if (frame instanceof Decide it) {
            int id = it.requestId();
            ask(
                    id,
                    ops -> ops.decide(it.queue(), it.id(), it.decision(), it.token()),
                    outcome -> new Decided(id, outcome));
        } else if (frame instanceof ListDeferred it) {
            ask(
                    it.requestId(),
                    ops -> ops.listDeferred(it.queue(), it.prepared(), it.after(), Math.max(1, it.maxMessages())),
                    page -> listed(it.requestId(), page.next().toText(), page.items()));
        } else if (frame instanceof ListSchedules it) {
            ask(
                    it.requestId(),
                    ops -> ops.listSchedules(it.queue(), it.after(), it.maxMessages()),
                    page -> new SchedulesListed(
                            it.requestId(),
                            page.next().toText(),
                            page.items().stream()
                                    .map(each ->
                                            new SchedulesListed.Item(each.storedMs(), each.status(), each.content()))
                                    .toList()));
        } else if (frame instanceof CheckPrepared it) {
            ask(
                    it.requestId(),
                    ops -> ops.checkPrepared(it.group(), it.owner(), Math.max(1, it.maxMessages())),
                    overdue -> listed(it.requestId(), "", overdue));
        } else {
            return false;
        }
        return true;
    }

    private static Frame listed(int id, String next, List<DeferredPage.Item> items) {
        return new DeferredListed(
                id,
                next,
                items.stream()
                        .map(it -> new DeferredListed.Item(
                                it.queue(), it.storedMs(), it.dueMs(), it.checkCount(), it.parked(), it.content()))
                        .toList());
    }

    private boolean manage(Frame frame) {
        if (frame instanceof Declare it) {
            int id = it.requestId();
            ask(
                    id,
                    ops -> ops.declare(it.action(), it.queue(), it.conditions(), it.spec()),
                    now -> new Declared(
                            id, now.created(), now.temporary(), now.messages(), now.consumers(), now.spec()));
        } else if (frame instanceof ChangeRouting it) {
            int id = it.requestId();
            ask(id, ops -> ops.changeRouting(it.group(), it.change()), done -> new RoutingChanged(id));
        } else if (frame instanceof Claim it) {
            int id = it.requestId();
            ask(
                    id,
                    ops -> ops.claim(it.group(), it.clientId(), it.mode(), it.expiryMs(), it.will()),
                    held -> new Claimed(id, held.id(), held.resumed(), held.state()));
        } else if (frame instanceof ChangePresence it) {
            int id = it.requestId();
            boolean dropWill = (it.flags() & ChangePresence.DROP_WILL) != 0;
            boolean leave = (it.flags() & ChangePresence.LEAVE) != 0;
            SessionStateChange change = new SessionStateChange(it.state(), dropWill, leave, it.expiryMs());
            ask(id, ops -> ops.changeSessionState(it.group(), change), done -> new PresenceChanged(id));
        } else if (frame instanceof OpenReplies it) {
            ask(it.requestId(), Operations::openReplies, address -> new RepliesOpened(it.requestId(), address));
        } else {
            return false;
        }
        return true;
    }

    private <T> void ask(int id, Function<Operations, Future<T>> request, Function<T, Frame> response) {
        connection.ask(request).onComplete(result -> link.send(response.apply(result)), cause -> refuse(id, cause));
    }

    private void refuse(int id, Throwable cause) {
        Refusal refusal = (Refusal) cause;
        link.send(new Failure(id, refusal.code, refusal.reason, refusal.retryAfterMs));
    }

    /** Opens one producer, and sends its events to the client as frames. */
    private final class ProducerFrames implements ClientProducer.Listener {
        private int handle;

        void open(OpenProducer open) {
            int id = open.requestId();
            ClientProducer.OpenRequest wish =
                    new ClientProducer.OpenRequest(open.group(), open.producerName(), open.rejectOverRate(), false);
            ask(id, session -> session.openProducer(wish, this), it -> {
                handle = it.handle();
                return new ProducerOpened(id, handle, it.nextSequence() - 1, it.room(), it.rejectsOverRate());
            });
        }

        @Override
        public void creditRaised(long limit) {
            link.send(new PublishCredit(handle, limit));
        }

        @Override
        public void confirmed(Ranges sequences, long firstOffset) {
            link.send(new Confirm(handle, sequences, firstOffset));
        }

        @Override
        public void rejected(long first, long last, Refusal refusal) {
            link.send(new Reject(handle, first, last, refusal.code, refusal.reason, refusal.retryAfterMs));
        }

        @Override
        public void scheduled(long sequence, boolean replaced) {
            link.send(new Scheduled(handle, sequence, replaced));
        }

        @Override
        public void unrouted(long sequence, int firstIndex, int count) {
            link.send(new Unrouted(handle, sequence, firstIndex, count));
        }

        @Override
        public void closed(Refusal why) {
            link.send(new ProducerClosed(handle, why.code, why.reason));
        }
    }
}
