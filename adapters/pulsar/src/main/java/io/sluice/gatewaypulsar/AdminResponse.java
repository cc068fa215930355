package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** A response of Pulsar's admin API. Immutable. */
record AdminResponse(int status, Buffer body) {
    static final int CONFLICT = 409;
    static final int NOT_IMPLEMENTED = 501;
    static final int BAD_VALUE = 422;

    static AdminResponse json(@Nullable Object value) {
        return value == null ? of(Verdict.ADMITTED) : new AdminResponse(200, Json.encodeToBuffer(value));
    }

    static AdminResponse error(int status, String reason) {
        return new AdminResponse(status, JsonObject.of("reason", reason).toBuffer());
    }

    static AdminResponse of(Verdict verdict) {
        if (verdict instanceof Verdict.Refused refused) {
            return refused.code() == ErrorCode.NOT_FOUND ? error(404, refused.message()) : of(Refusal.of(refused));
        }
        return new AdminResponse(204, Buffer.buffer());
    }

    static AdminResponse of(Throwable cause) {
        Declined why = PulsarLoop.explain(cause);
        int status = switch (why.error) {
            case AUTHENTICATION -> 401;
            case AUTHORIZATION -> 403;
            case TOPIC_NOT_FOUND, CONSUMER_NOT_FOUND -> 404;
            case CONSUMER_BUSY, PRODUCER_BUSY, PRODUCER_FENCED, METADATA, INCOMPATIBLE_SCHEMA -> CONFLICT;
            case NOT_ALLOWED -> 412;
            case TOO_MANY_REQUESTS, PRODUCER_BLOCKED -> 429;
            case SERVICE_NOT_READY -> Refusal.is(cause, ErrorCode.CONFLICT) ? CONFLICT : 503;
        };
        return error(status, why.reason);
    }

    boolean succeeded() {
        return status < 300;
    }

    Future<Void> send(HttpServerResponse response) {
        return response.setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("X-Content-Type-Options", "nosniff")
                .end(body);
    }
}
