package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of pull receives from one gateway loop.
 *
 * <p>Each request gets its own response, {@code Received} or {@code Failed}, which is addressed to the request's
 * number. The gateway may repeat a request until it has the response.
 *
 * <p>Layout 1: {@code u32 count}, then for each request {@code u64 number, u64 queueId, string subscription, u32
 * maxMessages, u32 maxBytes, u32 waitMs, u32 leaseMs}. Layout 2, with the flag {@link #VISIBILITY}: each request ends
 * with {@code u8 visibility}. Layout 3, with the flag {@link #OPTIONS}: {@code string filter, string options} follow
 * each subscription.
 */
public record ReceiveCommand(List<Request> requests) implements Payload {
    public static final int VISIBILITY = 1;
    public static final int OPTIONS = 2;

    /**
     * One client's pull receive.
     *
     * @param number identifies the request instead of the command's {@code sender}; numbers increase within an origin
     * @param spec the subscription to receive from; it has no name for a work queue
     * @param maxMessages 0 cancels the request: the client no longer waits, and any messages already leased to it are
     *     requeued without a failure
     * @param visibility whether the leases behave like the visibility timeouts of Amazon SQS
     */
    public record Request(
            long number,
            long queueId,
            SubscriptionSpec spec,
            int maxMessages,
            int maxBytes,
            int waitMs,
            int leaseMs,
            boolean visibility) {
        public Request(
                long number,
                long queueId,
                String subscription,
                int maxMessages,
                int maxBytes,
                int waitMs,
                int leaseMs) {
            this(number, queueId, subscription, maxMessages, maxBytes, waitMs, leaseMs, /* visibility= */ false);
        }

        public Request(
                long number,
                long queueId,
                String subscription,
                int maxMessages,
                int maxBytes,
                int waitMs,
                int leaseMs,
                boolean visibility) {
            this(
                    number,
                    queueId,
                    SubscriptionSpec.NONE.withName(subscription),
                    maxMessages,
                    maxBytes,
                    waitMs,
                    leaseMs,
                    visibility);
        }

        public String subscription() {
            return spec.name();
        }
    }

    @Override
    public int layout() {
        if (requests.stream().anyMatch(request -> request.spec().mode() != SubscriptionMode.DEFAULT)) {
            return FormatFeature.SUBSCRIPTION_MODES.since();
        }
        int flags = flags();
        return (flags & OPTIONS) != 0 ? SubscriptionSpec.OPTIONS_SINCE : flags == 0 ? 1 : 2;
    }

    @Override
    public int flags() {
        int flags = 0;
        for (Request request : requests) {
            flags |= (request.visibility() ? VISIBILITY : 0) | (request.spec().hasFilterOrOptions() ? OPTIONS : 0);
        }
        return flags;
    }

    @Override
    public CommandType type() {
        return CommandType.RECEIVE;
    }

    @Override
    public void write(PayloadWriter out) {
        int flags = flags();
        out.i32(requests.size());
        for (Request r : requests) {
            out.i64(r.number()).i64(r.queueId()).string(r.subscription());
            if ((flags & OPTIONS) != 0) {
                out.string(r.spec().filter()).string(r.spec().options());
            }
            out.i32(r.maxMessages()).i32(r.maxBytes());
            out.i32(r.waitMs()).i32(r.leaseMs());
            if ((flags & VISIBILITY) != 0) {
                out.u8(r.visibility() ? 1 : 0);
            }
        }
    }

    public static ReceiveCommand read(PayloadReader in) {
        boolean flagged = (in.flags() & VISIBILITY) != 0;
        int count = in.count();
        List<Request> requests = new ArrayList<>(Math.min(count, 16));
        for (int i = 0; i < count; i++) {
            requests.add(new Request(
                    in.i64(),
                    in.i64(),
                    readSubscription(in),
                    in.count(),
                    in.count(),
                    in.count(),
                    in.count(),
                    flagged && in.u8() != 0));
        }
        in.end();
        return new ReceiveCommand(requests);
    }

    private static SubscriptionSpec readSubscription(PayloadReader in) {
        SubscriptionSpec spec = SubscriptionSpec.NONE.withName(in.string());
        return (in.flags() & OPTIONS) == 0 ? spec : in.options(spec.withFilter(in.string()));
    }
}
