package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.message.Checksums;
import io.sluice.gatewaysqs.message.MessageToSend;
import io.sluice.gatewaysqs.message.SqsMessage;
import io.sluice.gatewaysqs.message.StoredForm;
import io.sluice.gatewaysqs.queue.QueueSettings;
import io.sluice.gatewaysqs.signature.SignedHead;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Fault;
import io.sluice.gatewaysqs.wire.Fault.Code;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** SendMessage and SendMessageBatch. <em>Confined to:</em> one event loop. */
final class Sending {
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final SequenceNumbers sequences;

    Sending(SequenceNumbers sequences) {
        this.sequences = sequences;
    }

    /** Where the messages of a request go. */
    private record Target(SqsRequest request, QueueAddress queue, QueueSettings settings) {}

    void send(SqsRequest request) {
        Parameters parameters = request.parameters();
        Target target = target(request);
        MessageToSend outgoing = MessageToSend.read(parameters);
        if (target != null) {
            parameters.check(checkIds(outgoing, target.settings));
            parameters.check(check(outgoing, target));
        }
        if (!request.isRefused() && target != null) {
            Reply reply = request.reply();
            publish(target, outgoing, result -> reply.answer(Action.SEND_MESSAGE, result), reply::refuse);
        }
    }

    void sendBatch(SqsRequest request) {
        Target target = target(request);
        List<Parameters> entries = EntryBatch.entries(request);
        if (request.isRefused() || target == null) {
            return;
        }
        EntryBatch batch = new EntryBatch(request, entries);
        MessageToSend[] toSend = new MessageToSend[entries.size()];
        int bytes = 0;
        for (int i = 0; i < toSend.length; i++) {
            toSend[i] = MessageToSend.read(entries.get(i));
            bytes += toSend[i].sizeBytes();
            Fault unnamed = checkIds(toSend[i], target.settings);
            if (unnamed != null) {
                request.reply().refuse(Fault.invalid(unnamed.message()));
                return;
            }
        }
        if (bytes > MAX_BATCH_BYTES) {
            request.session().countRejected(ErrorCode.TOO_LARGE);
            request.reply()
                    .refuse(new Fault(
                            Code.BATCH_REQUEST_TOO_LONG,
                            "Batch requests cannot be longer than " + MAX_BATCH_BYTES + " bytes. You have sent " + bytes
                                    + " bytes."));
            return;
        }
        for (int i = 0; i < toSend.length; i++) {
            int index = i;
            Parameters entry = entries.get(i);
            entry.check(check(toSend[i], target));
            Fault fault = entry.fault();
            if (fault == null) {
                publish(
                        target,
                        toSend[i],
                        result -> batch.succeeded(index, result),
                        (refusal, retryAfterMs) -> batch.failed(index, refusal, retryAfterMs));
            } else {
                batch.failed(index, fault, 0);
            }
        }
    }

    private static @Nullable Target target(SqsRequest request) {
        SqsRequest.Found queue = request.queue();
        request.reply().whenGone(request.session()::senderLeft);
        if (queue == null) {
            request.session().countRejected(ErrorCode.NOT_FOUND);
        }
        return queue == null ? null : new Target(request, queue.address(), queue.settings());
    }

    private static @Nullable Fault check(MessageToSend outgoing, Target target) {
        QueueSettings settings = target.settings;
        if (outgoing.sizeBytes() > settings.maxMessageBytes()) {
            target.request.session().countRejected(ErrorCode.TOO_LARGE);
            return Fault.invalid("One or more parameters are invalid. Reason: Message must be shorter than "
                    + settings.maxMessageBytes() + " bytes.");
        }
        if (settings.fifo()) {
            return outgoing.delaySeconds() > 0 ? otherType("DelaySeconds", outgoing.delaySeconds()) : null;
        }
        return outgoing.deduplicationId().isEmpty()
                ? null
                : otherType("MessageDeduplicationId", outgoing.deduplicationId());
    }

    /** Without these a FIFO queue refuses a batch as a whole. */
    private static @Nullable Fault checkIds(MessageToSend outgoing, QueueSettings settings) {
        if (!settings.fifo()) {
            return null;
        }
        if (outgoing.groupId().isEmpty()) {
            return Fault.missing("MessageGroupId");
        }
        return !outgoing.deduplicationId().isEmpty() || settings.deduplicatesContent()
                ? null
                : Fault.invalid("The queue should either have ContentBasedDeduplication enabled or"
                        + " MessageDeduplicationId provided explicitly");
    }

    private static Fault otherType(String parameter, Object value) {
        return Fault.invalid(parameter, value, "The request include parameter that is not valid for this queue type.");
    }

    private void publish(
            Target target,
            MessageToSend outgoing,
            Consumer<JsonObject> whenStored,
            BiConsumer<Fault, Integer> whenRefused) {
        QueueSettings settings = target.settings;
        byte[] body = outgoing.body().getBytes(StandardCharsets.UTF_8);
        String deduplicationId = settings.fifo() && outgoing.deduplicationId().isEmpty()
                ? HexFormat.of().formatHex(SignedHead.sha256().digest(body))
                : outgoing.deduplicationId();
        SqsMessage message = new SqsMessage(
                UUID.randomUUID(),
                body,
                outgoing.attributes(),
                target.request.accessKeyId(),
                outgoing.traceHeader().isEmpty() ? target.request.traceHeader() : outgoing.traceHeader(),
                outgoing.groupId(),
                deduplicationId,
                settings.fifo() ? sequences.next() : 0);
        String scope = settings.deduplicatesByGroup() ? outgoing.groupId() + " " : "";
        long delayMs = delayMs(outgoing, settings);
        Message form = StoredForm.toMessage(message, settings.fifo() ? scope + deduplicationId : "", delayMs);
        JsonObject response = answer(message, outgoing.traceHeader());
        target.request
                .session()
                .publish(
                        target.queue,
                        MessageWriter.toBuffer(form),
                        () -> whenStored.accept(response),
                        whenRefused::accept);
    }

    /** A change of DelaySeconds reaches waiting messages in FIFO queues only, so others take the delay as their own. */
    private static long delayMs(MessageToSend outgoing, QueueSettings settings) {
        if (settings.fifo()) {
            return Message.QUEUE_DELAY;
        }
        if (outgoing.delaySeconds() != MessageToSend.NO_DELAY) {
            return outgoing.delaySeconds() * 1_000L;
        }
        return settings.delayMs() > 0 ? settings.delayMs() : Message.QUEUE_DELAY;
    }

    /** @param traceHeader the one that the client set itself: it knows of no other */
    private static JsonObject answer(SqsMessage message, String traceHeader) {
        JsonObject response = new JsonObject()
                .put("MessageId", message.id().toString())
                .put("MD5OfMessageBody", Checksums.ofBody(message.body()));
        if (!message.attributes().isEmpty()) {
            response.put("MD5OfMessageAttributes", Checksums.ofAttributes(message.attributes()));
        }
        if (!traceHeader.isEmpty()) {
            response.put("MD5OfMessageSystemAttributes", Checksums.ofTraceHeader(traceHeader));
        }
        if (message.sequence() > 0) {
            response.put("SequenceNumber", SequenceNumbers.text(message.sequence()));
        }
        return response;
    }
}
