package io.sluice.protocols;

import com.google.protobuf.InvalidProtocolBufferException;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** Takes OTLP over HTTP on loopback, and decodes it with the classes of the specification. */
public final class SpanCollector {
    private static final String AUTHORIZATION = "Bearer of-the-test";
    private static final String PARENT = "00f067aa0ba902b7";

    private final List<Span> spans = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    SpanCollector() {
        server = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true))
                .createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
                .requestHandler(call -> call.body()
                        .onSuccess(body ->
                                call.response().setStatusCode(take(call, body)).end()))
                .listen(0, Account.HOST)
                .await();
    }

    List<String> flags() {
        return List.of(
                "--tracing-otlp-endpoint=http://" + Account.HOST + ":" + server.actualPort(),
                "--tracing-otlp-authorization=" + AUTHORIZATION);
    }

    private int take(HttpServerRequest call, Buffer body) {
        if (!call.path().equals("/v1/traces") || !AUTHORIZATION.equals(call.getHeader("Authorization"))) {
            return 403;
        }
        try {
            ExportTraceServiceRequest.parseFrom(body.getBytes())
                    .getResourceSpansList()
                    .forEach(node -> node.getScopeSpansList().forEach(scope -> spans.addAll(scope.getSpansList())));
            return 200;
        } catch (InvalidProtocolBufferException e) {
            return 400;
        }
    }

    public static String newTraceparent() {
        return "00-" + UUID.randomUUID().toString().replace("-", "") + "-" + PARENT + "-01";
    }

    /** Waits for so many children of that context whose names have the prefix. */
    public List<Span> await(String traceparent, String prefix, int count) {
        return Eventually.gets(() -> {
            List<Span> found = spans.stream()
                    .filter(span ->
                            traceparent.contains(parent(span)) && span.getName().startsWith(prefix))
                    .toList();
            return found.size() < count ? null : found;
        });
    }

    private static String parent(Span span) {
        return HexFormat.of().formatHex(span.getTraceId().toByteArray()) + "-"
                + HexFormat.of().formatHex(span.getParentSpanId().toByteArray()) + "-";
    }

    public static String attribute(Span span, String name) {
        return span.getAttributesList().stream()
                .filter(each -> each.getKey().equals(name))
                .map(each -> each.getValue().getStringValue())
                .findAny()
                .orElse("");
    }
}
