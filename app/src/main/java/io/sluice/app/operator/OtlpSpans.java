package io.sluice.app.operator;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.sluice.config.SluiceConfig.TracingSettings;
import io.sluice.gateway.spi.SpanSink;
import io.sluice.tenantmanager.spi.TraceStep;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends spans to the operator's collector, from a thread of its own. Drops them while too many wait.
 *
 * <p>Safe for any thread.
 */
public final class OtlpSpans implements SpanSink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpSpans.class);
    private static final int MAX_WAITING = 4_096;
    private static final Duration EVERY = Duration.ofMillis(500);

    /** It would print a stack trace for each failed batch. Only a held logger stays off. */
    private final java.util.logging.Logger libraryLog = java.util.logging.Logger.getLogger("io.opentelemetry");

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    public OtlpSpans(TracingSettings settings, String cluster, String node) {
        libraryLog.setLevel(Level.OFF);
        URI given = URI.create(settings.otlpEndpoint());
        String url = (given.getPath().length() > 1 ? given : given.resolve("/v1/traces")).toString();
        OtlpHttpSpanExporterBuilder exporter = OtlpHttpSpanExporter.builder().setEndpoint(url);
        if (!settings.otlpAuthorization().isEmpty()) {
            exporter.addHeader("Authorization", settings.otlpAuthorization());
        }
        this.provider = SdkTracerProvider.builder()
                .addResource(Resource.builder()
                        .put("service.name", "sluice")
                        .put("service.namespace", cluster)
                        .put("service.instance.id", node)
                        .build())
                .addSpanProcessor(BatchSpanProcessor.builder(new Watched(exporter.build(), url, new AtomicBoolean()))
                        .setMaxQueueSize(MAX_WAITING)
                        .setScheduleDelay(EVERY)
                        .build())
                .build();
        this.tracer = provider.get("io.sluice");
        LOG.info("spans go to {}", url);
    }

    @Override
    public void add(MessageSpan done) {
        TraceStep step = done.step();
        SpanContext parent = SpanContext.createFromRemoteParent(
                done.traceId(), done.parentId(), TraceFlags.getSampled(), TraceState.getDefault());
        Span span = tracer.spanBuilder(done.operation() + " " + step.queue())
                .setParent(Context.root().with(Span.wrap(parent)))
                .setSpanKind(done.operation().equals("publish") ? SpanKind.SERVER : SpanKind.INTERNAL)
                .setStartTimestamp(done.startUs(), TimeUnit.MICROSECONDS)
                .setAttribute("messaging.system", "sluice")
                .setAttribute("messaging.operation.name", done.operation())
                .setAttribute("messaging.destination.name", step.queue())
                .setAttribute("sluice.tenant", done.tenant())
                .setAttribute("sluice.event", step.kind().label())
                .startSpan();
        if (!step.protocol().isEmpty()) {
            span.setAttribute("sluice.protocol", step.protocol());
        }
        if (step.deliveryCount() > 0) {
            span.setAttribute("sluice.delivery", step.deliveryCount());
        }
        if (step.kind().isFailure()) {
            span.setStatus(StatusCode.ERROR, step.detail());
        }
        span.end(done.endUs(), TimeUnit.MICROSECONDS);
    }

    /** Waits a second at most for the collector. */
    @Override
    public void close() {
        provider.shutdown().join(1, TimeUnit.SECONDS);
    }

    /** Logs when the collector begins and ceases to fail. */
    private record Watched(SpanExporter exporter, String url, AtomicBoolean failing) implements SpanExporter {
        @Override
        public CompletableResultCode export(Collection<SpanData> spans) {
            CompletableResultCode result = exporter.export(spans);
            return result.whenComplete(() -> {
                if (result.isSuccess() && failing.getAndSet(false)) {
                    LOG.info("the collector at {} accepts spans again", url);
                } else if (!result.isSuccess() && !failing.getAndSet(true)) {
                    LOG.warn(
                            "spans are dropped: the collector at {} {}."
                                    + " Check that it serves OTLP over HTTP there, and tracing.otlpAuthorization",
                            url,
                            reason(result.getFailureThrowable()));
                }
            });
        }

        private static String reason(@Nullable Throwable failure) {
            return failure == null || failure.getCause() == null
                    ? "refuses them"
                    : "does not respond (" + failure.getCause() + ")";
        }

        @Override
        public CompletableResultCode flush() {
            return exporter.flush();
        }

        @Override
        public CompletableResultCode shutdown() {
            return exporter.shutdown();
        }
    }
}
