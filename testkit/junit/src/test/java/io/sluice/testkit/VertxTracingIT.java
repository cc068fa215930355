package io.sluice.testkit;

import static io.sluice.testkit.VertxRig.await;
import static io.sluice.testkit.VertxRig.failure;
import static io.sluice.testkit.VertxRig.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.sluice.client.VertxConsumer;
import io.sluice.client.VertxDelivery;
import io.sluice.client.VertxPublisher;
import io.sluice.protocol.Message;
import io.sluice.protocol.Repetition;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Traces pass through queues with OpenTelemetry's tracer for Vert.x. */
@ExtendWith(SluiceExtension.class)
final class VertxTracingIT {
    private final BlockingQueue<SpanData> ended = new LinkedBlockingQueue<>();
    private final List<SpanData> spans = new ArrayList<>();
    private final BlockingQueue<SpanContext> seen = new LinkedBlockingQueue<>();
    private final OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(new Exporter()))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();
    private final Span root = telemetry.getTracer("shop").spanBuilder("order").startSpan();
    private VertxRig rig;
    private VertxPublisher<String> publisher;

    private final class Exporter implements SpanExporter {
        @Override
        public CompletableResultCode export(Collection<SpanData> batch) {
            ended.addAll(batch);
            return flush();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return flush();
        }
    }

    @BeforeEach
    void connect(Tenant tenant) throws Exception {
        rig = new VertxRig(tenant, Vertx.builder().withTracer(new OpenTelemetryTracingFactory(telemetry)));
        publisher = await(rig.client.publisher("g/in"));
    }

    @AfterEach
    void close() throws Exception {
        rig.close();
    }

    /** Runs the action as the handler of a traced HTTP request would. */
    @SuppressWarnings("MustBeClosedChecker") // The scope lasts until the future completes.
    private <T> Future<T> inTrace(Supplier<Future<T>> action) {
        Promise<T> outcome = Promise.promise();
        VertxRuntime.duplicate(rig.vertx.getOrCreateContext()).runOnContext(now -> {
            Scope scope = root.makeCurrent();
            action.get().onComplete(done -> scope.close()).onComplete(outcome);
        });
        return outcome.future();
    }

    /** Waits for the span of this operation on this queue to end. */
    private SpanData span(String name, String queue) throws InterruptedException {
        while (true) {
            for (SpanData span : spans) {
                if (span.getName().equals(name) && queue.equals(tag(span, "messaging.destination.name"))) {
                    return span;
                }
            }
            spans.add(next(ended));
        }
    }

    private static String tag(SpanData span, String name) {
        return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(name)));
    }

    private VertxConsumer consumer() throws Exception {
        return await(rig.client.consumer("g/in"));
    }

    @ParameterizedTest
    @CsvSource({"send, PRODUCER, CONSUMER", "schedule, PRODUCER, CONSUMER", "request, CLIENT, SERVER"})
    void aTraceContinuesIntoTheHandler(String operation, SpanKind sending, SpanKind receiving) throws Exception {
        consumer()
                .process(message -> rig.vertx.timer(1).compose(later -> {
                    seen.add(Span.current().getSpanContext());
                    return operation.equals("request") ? message.reply("yes") : Future.succeededFuture();
                }));
        await(inTrace(() -> switch (operation) {
            case "send" -> publisher.write("m");
            case "schedule" ->
                publisher.schedule(Message.of("m"), Duration.ofMillis(1)).<Void>mapEmpty();
            default -> publisher.request("m", 60_000).<Void>mapEmpty();
        }));

        SpanData sent = span(operation, "g/in");
        SpanData processed = span("process", "g/in");
        assertThat(sent.getParentSpanContext()).isEqualTo(root.getSpanContext());
        assertThat(sent.getKind()).isEqualTo(sending);
        assertThat(tag(sent, "messaging.system")).isEqualTo("sluice");
        assertThat(processed.getParentSpanId()).isEqualTo(sent.getSpanId());
        assertThat(processed.getKind()).isEqualTo(receiving);
        assertThat(processed.getEvents()).isEmpty();
        assertThat(next(seen)).isEqualTo(processed.getSpanContext());
    }

    @Test
    void aPublishAfterTheAckStaysInTheTraceAndTheNextMessageDoesNot() throws Exception {
        VertxPublisher<VertxDelivery> out = await(rig.client.publisher("g/out"));
        consumer().handler(message -> message.ack().compose(acked -> out.write(message)));
        await(inTrace(() -> publisher.write("traced")));
        await(publisher.write("plain"));

        List<VertxDelivery> forwarded = rig.take("g/out", 2);
        SpanData sent = span("send", "g/out");
        assertThat(sent.getParentSpanId()).isEqualTo(span("process", "g/in").getSpanId());
        assertThat(forwarded.get(0).headers().get("traceparent")).contains(sent.getSpanId());
        assertThat(forwarded.get(1).headers()).doesNotContainKey("traceparent");
    }

    @Test
    void spansRecordAHandlersExceptionAndARejection() throws Exception {
        consumer().handler(message -> {
            throw new IllegalStateException("no stock");
        });
        await(inTrace(() -> publisher.write("m")));
        assertThat(span("process", "g/in").getEvents().toString()).contains("no stock");

        await(publisher.close());
        Throwable rejection = failure(inTrace(() -> publisher.schedule(Message.of("late"), Duration.ZERO)));
        assertThat(span("schedule", "g/in").getEvents().toString()).contains(rejection.getMessage());
    }

    @Test
    void policiesBeginAndIgnoreTraces() throws Exception {
        await(inTrace(() -> publisher.setTracingPolicy(TracingPolicy.IGNORE).write("ignored")));
        await(publisher.setTracingPolicy(TracingPolicy.ALWAYS).write("always"));
        VertxConsumer consumer = consumer().setTracingPolicy(TracingPolicy.ALWAYS);
        consumer.handler(message -> {
            seen.add(Span.current().getSpanContext());
            message.ack();
        });

        SpanData sent = span("send", "g/in");
        assertThat(sent.getParentSpanContext().isValid()).isFalse();
        SpanContext ofIgnored = next(seen);
        assertThat(ofIgnored.isValid()).isTrue();
        assertThat(ofIgnored.getTraceId()).isNotIn(root.getSpanContext().getTraceId(), sent.getTraceId());
        assertThat(next(seen).getTraceId()).isEqualTo(sent.getTraceId());

        consumer.setTracingPolicy(TracingPolicy.IGNORE);
        await(publisher.write("always"));
        assertThat(next(seen).isValid()).isFalse();
    }

    @Test
    void aRepeatingScheduleJoinsNoTrace() throws Exception {
        await(inTrace(() -> publisher.repeat(Message.of("m"), "tick", Repetition.every(Duration.ofSeconds(1)))));
        assertThat(rig.take("g/in", 1).get(0).headers()).doesNotContainKey("traceparent");
    }

    @Test
    void aTracePassesThroughDurableAddresses() throws Exception {
        rig.vertx.eventBus().consumer("warehouse", message -> {
            seen.add(Span.current().getSpanContext());
            message.reply(null);
        });
        await(rig.client.addressToQueue("orders", "g/in"));
        await(rig.client.queueToAddress("g/in", "warehouse"));
        await(inTrace(() -> rig.vertx.eventBus().request("orders", "m")));

        String traceId = root.getSpanContext().getTraceId();
        assertThat(next(seen).getTraceId()).isEqualTo(traceId);
        assertThat(span("process", "g/in").getTraceId()).isEqualTo(traceId);
    }
}
