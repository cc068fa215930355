package io.sluice.gatewaysqs;

import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Pulled;
import io.sluice.gateway.spi.session.EscapedText;
import io.sluice.gateway.spi.session.ReceiveWait;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaysqs.message.AttributeFilter;
import io.sluice.gatewaysqs.message.ReceivedView;
import io.sluice.gatewaysqs.message.SqsMessage;
import io.sluice.gatewaysqs.message.StoredForm;
import io.sluice.gatewaysqs.queue.QueueNames;
import io.sluice.gatewaysqs.queue.QueueSettings;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** ReceiveMessage. Stateless: what waits is with its session. */
final class Receiving {
    private static final int MAX_MESSAGES = 10;
    private static final int MAX_BYTES = 1 << 20;
    static final int MAX_WAIT_SECONDS = 20;
    static final int MAX_VISIBILITY_SECONDS = 43_200;
    private static final Fault NO_ROOM = new Fault(
            Fault.Code.REQUEST_THROTTLED, "The node is short of memory for this tenant's responses. Receive again.");

    /** For messages that return before their receiver has its answer. */
    private static final int SHORT_LEASE_MS = 10_000;

    /** Of a list of attribute names. It stays in memory while the receiver waits. */
    private static final int MAX_NAMES = 100;

    private static final int MAX_NAMES_CHARS = 4_096;

    private Receiving() {}

    static void receive(SqsRequest request) {
        SqsRequest.Found queue = request.queue();
        if (request.isRefused() || queue == null) {
            return;
        }
        QueueSettings settings = queue.settings();
        Parameters parameters = request.parameters();
        int max = parameters.number("MaxNumberOfMessages", /* otherwise= */ 1, /* min= */ 1, MAX_MESSAGES);
        int waitSeconds = parameters.number("WaitTimeSeconds", settings.waitSeconds(), 0, MAX_WAIT_SECONDS);
        int visibleAfterSeconds =
                parameters.number("VisibilityTimeout", settings.visibilitySeconds(), 0, MAX_VISIBILITY_SECONDS);
        List<String> system = new ArrayList<>(names(parameters, "AttributeNames"));
        system.addAll(names(parameters, "MessageSystemAttributeNames"));
        ReceivedView view = new ReceivedView(
                new AttributeFilter(system), new AttributeFilter(names(parameters, "MessageAttributeNames")));
        if (!request.isRefused()) {
            // A lease of 0 is the queue's own.
            int leaseMs = visibleAfterSeconds == 0 ? SHORT_LEASE_MS : visibleAfterSeconds * 1_000;
            UnaryOperator<String> sourceArn =
                    arns(request.names(), request.region(), queue.address().group());
            Poll poll = new Poll(request, view, sourceArn, settings.fifo(), visibleAfterSeconds == 0);
            poll.start(new Pull(
                    queue.address().toString(), SubscriptionSpec.NONE, max, MAX_BYTES, waitSeconds * 1_000, leaseMs));
        }
    }

    private static List<String> names(Parameters parameters, String list) {
        List<String> names = parameters.texts(list);
        if (names.size() > MAX_NAMES || names.stream().mapToInt(String::length).sum() > MAX_NAMES_CHARS) {
            parameters.fail(Fault.invalid(list + " can have " + MAX_NAMES + " names with " + MAX_NAMES_CHARS
                    + " characters together. Ask for All, or for a prefix."));
        }
        return names;
    }

    private static UnaryOperator<String> arns(QueueNames names, String region, String group) {
        return queue -> names.arn(region, new QueueAddress(group, queue));
    }

    /** One receiver that waits for its messages. */
    static final class Poll implements KeySession.Waiter {
        private final Reply reply;
        private final KeySession session;
        private final ReceivedView view;
        private final UnaryOperator<String> sourceArn;
        private final boolean fifo;
        private final boolean returns;
        private long startedMs;
        private int leaseMs;

        /**
         * @param sourceArn of a queue in the same group, by its name
         * @param returns whether others may have the messages at once
         */
        Poll(SqsRequest request, ReceivedView view, UnaryOperator<String> sourceArn, boolean fifo, boolean returns) {
            this.reply = request.reply();
            this.session = request.session();
            this.view = view;
            this.sourceArn = sourceArn;
            this.fifo = fifo;
            this.returns = returns;
        }

        void start(Pull pull) {
            startedMs = session.nowMs();
            leaseMs = pull.leaseMs();
            reply.whenGone(this::cancel);
            session.request(core -> core.receive(this, pull), this::received, this);
        }

        private void cancel() {
            session.cancelReceive(this);
        }

        private void received(Pulled pulled) {
            List<Received.Item> all = pulled.items();
            List<Received.Item> items = all.subList(0, fittingCount(all));
            giveBack(receipts(all.subList(items.size(), all.size())));
            long storedBytes =
                    all.stream().mapToLong(item -> item.message().remaining()).sum();
            long textBytes = items.stream().mapToLong(Poll::textBytes).sum();
            session.peer().chargeUnsent(storedBytes);
            long receivedMs = session.nowMs();
            int waitMs = Math.max(ReceiveWait.RENEW_AFTER_MS, ReceiveWait.maxMs(leaseMs, receivedMs - startedMs));
            Reservation.awaitOutput(session.peer(), textBytes, waitMs).onSuccess(room -> {
                session.peer().chargeUnsent(-storedBytes);
                if (room == null) {
                    giveBack(receipts(items));
                    reply.refuse(NO_ROOM);
                } else {
                    if (!returns && session.nowMs() - receivedMs >= ReceiveWait.RENEW_AFTER_MS) {
                        settle(SettleReceipts.Action.EXTEND, leaseMs, receipts(items), () -> {});
                    }
                    answer(items, room);
                }
            });
        }

        /** The bound of an answer also holds for what its bodies are decompressed to. */
        private static int fittingCount(List<Received.Item> items) {
            long bytes = 0;
            for (int i = 0; i < items.size(); i++) {
                bytes += StoredForm.plainBytes(items.get(i).message());
                if (i > 0 && bytes > MAX_BYTES) {
                    return i;
                }
            }
            return items.size();
        }

        private static long textBytes(Received.Item item) {
            return EscapedText.maxBytes(item.message(), 1)
                    + (long) EscapedText.MAX_GROWTH * StoredForm.plainBytes(item.message());
        }

        private static List<byte[]> receipts(List<Received.Item> items) {
            return items.stream().map(Received.Item::receipt).toList();
        }

        private void answer(List<Received.Item> items, Reservation room) {
            reply.watchBy(room);
            JsonArray messages = new JsonArray();
            items.forEach(item -> messages.add(show(item, room)));
            JsonObject result = messages.isEmpty() ? new JsonObject() : new JsonObject().put("Messages", messages);
            List<byte[]> receipts = receipts(items);
            LongConsumer unsent = bytes -> {
                session.peer().chargeUnsent(bytes);
                if (bytes > 0) {
                    room.handOver();
                } else {
                    room.close();
                }
            };
            Runnable response = () -> reply.answer(Action.RECEIVE_MESSAGE, result, unsent, () -> {
                room.close();
                giveBack(receipts);
            });
            if (returns && !items.isEmpty()) {
                settle(SettleReceipts.Action.REQUEUE, 0, receipts, response);
            } else {
                response.run();
            }
        }

        private JsonObject show(Received.Item item, Reservation room) {
            SqsMessage message = StoredForm.read(item.message(), UUID.nameUUIDFromBytes(item.receipt()), room);
            DeadLetter letter = item.deadLetter();
            ReceivedView.Delivery delivery = new ReceivedView.Delivery(
                    item.receipt(),
                    item.deliveryCount() + (letter == null ? 0 : letter.deliveryCount()),
                    item.publishedMs(),
                    item.firstDeliveredMs(),
                    letter == null || letter.queue().isEmpty() ? "" : sourceArn.apply(letter.queue()));
            return view.show(message, delivery, fifo ? SequenceNumbers.text(message.sequence()) : "");
        }

        /** The client never got them, so it did not fail with them either. */
        private void giveBack(List<byte[]> receipts) {
            if (!receipts.isEmpty()) {
                settle(SettleReceipts.Action.RELEASE, 0, receipts, () -> {});
            }
        }

        /** Messages that could not be returned come back when their lease ends. */
        private void settle(SettleReceipts.Action action, int delayMs, List<byte[]> receipts, Runnable then) {
            session.request(
                    core -> core.settleReceipts(action, delayMs, receipts),
                    settled -> then.run(),
                    (fault, retryAfterMs) -> then.run());
        }

        @Override
        public void failed(Fault fault, int retryAfterMs) {
            reply.refuse(fault, retryAfterMs);
        }

        /** The node wants its clients to leave: there was no message, as far as this one knows. */
        @Override
        public void hurry() {
            cancel();
            reply.closeAfterwards();
            reply.answer(Action.RECEIVE_MESSAGE, new JsonObject());
        }
    }
}
