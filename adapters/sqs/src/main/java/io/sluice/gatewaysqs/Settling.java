package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.gatewaysqs.wire.Text;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.SettleReceipts.Action;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** DeleteMessage, ChangeMessageVisibility, and their batches. Stateless. */
final class Settling {
    /** As on AWS. */
    private static final int MAX_HANDLE_CHARS = 1_024;

    private Settling() {}

    /** One receipt and what becomes of its message. */
    private record Settlement(Action action, long delayMs, String handle) {
        static Settlement read(Parameters parameters, boolean deletes) {
            String handle = parameters.required("ReceiptHandle");
            if (handle.length() > MAX_HANDLE_CHARS) {
                parameters.fail(invalid(handle));
            }
            if (deletes) {
                return new Settlement(Action.ACK, 0, handle);
            }
            parameters.required("VisibilityTimeout");
            int seconds = parameters.number(
                    "VisibilityTimeout", /* otherwise= */ 0, /* min= */ 0, Receiving.MAX_VISIBILITY_SECONDS);
            return new Settlement(seconds == 0 ? Action.REQUEUE : Action.EXTEND, seconds * 1_000L, handle);
        }

        /** Empty for what is no receipt. */
        byte[] receipt() {
            try {
                return Base64.getUrlDecoder().decode(handle);
            } catch (IllegalArgumentException e) {
                return new byte[0];
            }
        }
    }

    static void settle(SqsRequest request, boolean deletes) {
        SqsRequest.Found queue = request.queue();
        Settlement settlement = Settlement.read(request.parameters(), deletes);
        if (!request.isRefused() && queue != null) {
            Reply reply = request.reply();
            var action = request.action();
            settle(request, queue, settlement, fault -> {
                if (fault == null) {
                    reply.answer(action, new JsonObject());
                } else {
                    reply.refuse(fault);
                }
            });
        }
    }

    static void settleBatch(SqsRequest request, boolean deletes) {
        SqsRequest.Found queue = request.queue();
        List<Parameters> entries = EntryBatch.entries(request);
        if (request.isRefused() || queue == null) {
            return;
        }
        EntryBatch batch = new EntryBatch(request, entries);
        for (int i = 0; i < entries.size(); i++) {
            int index = i;
            Parameters entry = entries.get(i);
            Settlement settlement = Settlement.read(entry, deletes);
            Fault wrong = entry.fault();
            if (wrong != null) {
                batch.failed(index, wrong, 0);
            } else {
                settle(request, queue, settlement, fault -> {
                    if (fault == null) {
                        batch.succeeded(index, new JsonObject());
                    } else {
                        batch.failed(index, fault, 0);
                    }
                });
            }
        }
    }

    /** @param whenDone is given why it was refused, or null */
    private static void settle(
            SqsRequest request, SqsRequest.Found queue, Settlement settlement, Consumer<@Nullable Fault> whenDone) {
        KeySession session = request.session();
        byte[] receipt = settlement.receipt();
        if (!session.isReceiptOf(request.tenant().tenantId(), queue.view().queueId(), receipt)) {
            whenDone.accept(invalid(settlement.handle));
            return;
        }
        boolean fifo = queue.settings().fifo();
        session.request(
                core -> core.settleReceipts(settlement.action, settlement.delayMs, List.of(receipt)),
                states -> whenDone.accept(fault(settlement, states.get(0), fifo)),
                (fault, retryAfterMs) -> whenDone.accept(fault));
    }

    private static @Nullable Fault fault(Settlement settlement, ReceiptsSettled.State state, boolean fifo) {
        return switch (state) {
            case DONE -> null;
            case GONE -> gone(settlement, fifo);
            case INVALID -> invalid(settlement.handle);
        };
    }

    private static Fault invalid(String handle) {
        return new Fault(
                Code.RECEIPT_HANDLE_IS_INVALID,
                "The input receipt handle \"" + Text.shortened(handle) + "\" is not a valid receipt handle.");
    }

    /** Who deletes late has done its work; only FIFO queues mind, since another one may do it again just now. */
    private static @Nullable Fault gone(Settlement settlement, boolean fifo) {
        if (settlement.action == Action.ACK) {
            return fifo ? Fault.invalid("ReceiptHandle", settlement.handle, "The receipt handle has expired.") : null;
        }
        return Fault.invalid(
                "ReceiptHandle",
                settlement.handle,
                "Message does not exist or is not available for visibility timeout change.");
    }
}
