package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reports the handling of one message to the {@link VertxTracer} of the application's Vert.x, as the event bus does.
 * {@link #send} does the same for a publish. The tracer passes its trace in the message's headers. Safe for any thread.
 */
final class VertxSpan {
    private static final TagExtractor<Operation> TAGS = new Tags();

    private final VertxTracer<Object, Object> tracer;
    private final CallerContext context;
    private final @Nullable Object span;

    /** @param queue {@code group/queue} */
    record Operation(String name, String queue, SpanKind kind) {}

    private VertxSpan(VertxTracer<Object, Object> tracer, CallerContext context, @Nullable Object span) {
        this.tracer = tracer;
        this.context = context;
        this.span = span;
    }

    /** Begins a span in the caller's trace, which ends with the outcome. Returns the message with its headers. */
    static Message send(
            Vertx vertx, TracingPolicy policy, Operation operation, Message message, CompletableFuture<?> outcome) {
        Context caller = vertx.getOrCreateContext();
        VertxTracer<Object, Object> tracer = VertxRuntime.tracer(caller);
        if (tracer == null) {
            return message;
        }
        Map<String, String> headers = new LinkedHashMap<>(message.headers());
        Object span = tracer.sendRequest(caller, operation.kind, policy, operation, operation.name, headers::put, TAGS);
        if (span != null) {
            new CallerContext(caller)
                    .call(() -> outcome)
                    .onComplete(done -> tracer.receiveResponse(caller, null, span, done.cause(), TagExtractor.empty()));
        }
        Message traced = message.withHeaders(headers);
        return MessageWriter.problem(traced) == null ? traced : message;
    }

    /** Begins the span of a delivered message. Returns null if Vert.x has no tracer. */
    static @Nullable VertxSpan receive(CallerContext owner, TracingPolicy policy, String queue, Delivery delivery) {
        VertxTracer<Object, Object> tracer = VertxRuntime.tracer(owner.context());
        if (tracer == null) {
            return null;
        }
        Map<String, String> headers = delivery.headers();
        SpanKind kind = headers.containsKey(Interchange.REPLY_TO) ? SpanKind.RPC : SpanKind.MESSAGING;
        Operation operation = new Operation("process", queue, kind);
        CallerContext own = owner.duplicate();
        return new VertxSpan(
                tracer,
                own,
                tracer.receiveRequest(
                        own.context(), kind, policy, operation, operation.name, headers.entrySet(), TAGS));
    }

    /**
     * Returns a context for the handler, with a copy of the tracer's locals. The tracer clears its own when the span
     * ends, but what the handler does after its ack still belongs to the trace.
     */
    CallerContext handlerContext() {
        return new CallerContext(VertxRuntime.duplicateWithLocals(context.context()));
    }

    /** Ends the span in a task of its context, so that no tracer runs under a lock of the caller. Call it once. */
    void end(@Nullable Throwable failure) {
        Runnable end = () -> tracer.sendResponse(context.context(), null, span, failure, TagExtractor.empty());
        if (span != null && !context.run(end)) {
            end.run();
        }
    }

    /** The attributes of OpenTelemetry's conventions for messaging, which the event bus uses too. */
    private static final class Tags implements TagExtractor<Operation> {
        private static final List<String> NAMES =
                List.of("messaging.system", "messaging.destination.name", "messaging.operation.name");

        @Override
        public int len(Operation operation) {
            return NAMES.size();
        }

        @Override
        public String name(Operation operation, int index) {
            return NAMES.get(index);
        }

        @Override
        public String value(Operation operation, int index) {
            return List.of("sluice", operation.queue, operation.name).get(index);
        }
    }
}
