package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Publish;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves {@code send} and {@code publish}: as a message for a queue, or as a reply. */
final class BridgeSends {
    /** Stands for the number of a request where the frame is none. */
    private static final long NO_REQUEST = 0;

    private final BridgeConnection client;
    private final AwaitedReplies awaited;
    private final OwedReplies owed;
    private final ThrottledReplies replies;

    BridgeSends(BridgeConnection client, AwaitedReplies awaited, OwedReplies owed) {
        this.client = client;
        this.awaited = awaited;
        this.owed = owed;
        this.replies = new ThrottledReplies(client);
    }

    /** @param send false for a {@code publish} */
    void serve(BridgeFrame frame, String address, boolean send) {
        boolean confirms = frame.takeOption("confirm");
        frame.takeOption("ack");
        frame.headers.remove(BridgeMessage.SEND_HEADER);
        String replyAddress = send || confirms ? frame.replyAddress : null;
        long request = replyAddress == null ? NO_REQUEST : awaited.add(address, replyAddress, frame);
        Outcome outcome = new Outcome(address, request, confirms);
        try {
            if (send && address.startsWith(BridgeMessage.REPLY_PREFIX)) {
                reply(frame, owed.find(address), outcome);
            } else {
                publish(frame, BridgeAddress.queueOf(address), send, outcome);
            }
        } catch (Refusal refusal) {
            outcome.fail(BridgeFailure.of(refusal));
        } catch (BridgeFailure failure) {
            outcome.fail(failure);
        }
    }

    private ByteBuffer message(BridgeFrame frame, Outcome outcome) {
        boolean asks = outcome.request != NO_REQUEST && !outcome.confirms;
        if (asks) {
            frame.headers.put(Interchange.REPLY_TO, awaited.replyTo(outcome.request));
        }
        return BridgeMessage.store(frame, client.core.maxMessageBytes(), asks);
    }

    private void publish(BridgeFrame frame, QueueAddress queue, boolean send, Outcome outcome) {
        outcome.ignored = FrameSettings.ofMessage(frame, send, outcome.confirms);
        if (send && BridgeAddress.mayBeTopic(queue, client.core.tenant())) {
            frame.headers.put(BridgeMessage.SEND_HEADER, "true");
        }
        int flags = send ? Publish.MANDATORY : 0;
        client.gateway.publisher.publish(
                queue.group(),
                BufferedPublish.of(outcome, BufferedPublish.to(queue.queue()), flags, message(frame, outcome)));
        client.throttle();
    }

    private void reply(BridgeFrame frame, OwedReplies.Owed to, Outcome outcome) {
        if (frame.failureCode != null) {
            frame.headers.put(Interchange.FAIL_CODE, frame.failureCode);
            frame.headers.put(Interchange.FAIL, frame.message == null ? "" : frame.message);
        }
        // A stack trace must not make a failure too large for a header.
        String failure = frame.headers.computeIfPresent(
                Interchange.FAIL,
                (name, text) -> text.substring(0, Math.min(text.length(), Interchange.MAX_VALUE_BYTES)));
        if (failure != null) {
            frame.headers.putIfAbsent(Interchange.FAIL_CODE, "-1");
        }
        if (to.correlationId() != null) {
            frame.headers.putIfAbsent(Interchange.CORRELATION_ID, to.correlationId());
        }
        // A reply that is refused here acks nothing, and leaves its address open.
        ByteBuffer response = to.replyTo() == null ? null : message(frame, outcome);
        owed.forget(outcome.address);
        HandlerConsumer consumer = to.consumer();
        boolean confirmsAck = outcome.request != NO_REQUEST && (outcome.confirms || to.replyTo() == null);
        if (consumer != null) {
            if (confirmsAck) {
                consumer.nextApplied()
                        .onComplete(applied -> outcome.confirm(), cause -> outcome.answered((Refusal) cause));
            }
            consumer.settle(to.tag(), failure);
        }
        if (to.replyTo() != null && response != null) {
            replies.send(to.replyTo(), response, refusal -> {
                if (refusal != null || consumer == null) {
                    outcome.answered(refusal);
                }
            });
        }
    }

    /** Whether replies wait for a rate. */
    boolean holdsReplies() {
        return replies.isWaiting();
    }

    /** Tells the client what became of one frame. */
    private final class Outcome implements AdapterPublisher.Outcome {
        final String address;
        final long request;
        final boolean confirms;

        /** The settings without effect of a message for a queue. They are reported once it is stored. */
        List<IgnoredSetting> ignored = List.of();

        Outcome(String address, long request, boolean confirms) {
            this.address = address;
            this.request = request;
            this.confirms = confirms;
        }

        @Override
        public void answered(@Nullable Refusal refusal) {
            if (refusal == null && !ignored.isEmpty()) {
                String queue = BridgeAddress.queueOf(address).toString();
                ignored.forEach(setting -> client.core.reportIgnored(setting, queue));
            }
            if (refusal != null) {
                fail(BridgeFailure.ofSend(address, refusal));
            } else if (confirms) {
                confirm();
            } else {
                awaited.stored(request);
            }
            client.answered();
        }

        void confirm() {
            awaited.replied(request, BridgeMessage.EMPTY);
        }

        void fail(BridgeFailure failure) {
            if (request == NO_REQUEST) {
                client.out.error(address, null, failure);
            } else {
                awaited.fail(request, failure);
            }
        }
    }
}
