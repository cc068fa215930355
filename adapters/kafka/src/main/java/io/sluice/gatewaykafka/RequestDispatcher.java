package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.gatewaykafka.wire.CallLayout;
import io.sluice.gatewaykafka.wire.CallRefusal;
import io.sluice.gatewaykafka.wire.ClientSoftware;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.Layouts;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Begins each request of one Kafka connection: reads its header, checks the login, and calls its handler.
 *
 * <p>It also charges the tenant for the request. An open request, which is one without a response yet, is charged as
 * heap. The time in the handler and the size of the response are charged as work, for fair queuing.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RequestDispatcher {
    private static final int MAX_REQUESTS_BEFORE_LOGIN = 8;
    private static final int MAX_CLIENT_ID_CHARS = 512;

    private final KafkaLink link;
    private final KafkaLoop loop;

    /** The heap that is charged for the open requests. */
    private long openHeapBytes;

    private int requestsBeforeLogin;
    private String clientId = "";
    private @Nullable String software;

    RequestDispatcher(KafkaLink link, KafkaLoop loop) {
        this.link = link;
        this.loop = loop;
    }

    /** Returns the {@code client.id} of the latest request, which may be empty. */
    String clientId() {
        return clientId;
    }

    /** Returns the library that the client named in ApiVersions, or null if it has not sent that request. */
    @Nullable
    String software() {
        return software;
    }

    /** Returns whether the open requests are small, or the tenant is within its share of the heap. */
    boolean hasHeapForNextRequest() {
        return openHeapBytes <= RequestCosts.FREE_BYTES || link.heap().hasRoomFor(0);
    }

    /**
     * Begins a request, or disconnects the client if the request's header is malformed.
     *
     * @param frame the whole request with its size, or only the size and the header of a large Produce request
     */
    void dispatch(ByteBuf frame) {
        try {
            begin(frame);
        } catch (MalformedRequest e) {
            link.disconnect("a request was refused: " + e.getMessage());
        }
    }

    private void begin(ByteBuf frame) {
        int laterBytes = frame.readInt() - frame.readableBytes();
        KafkaReader header = new KafkaReader(frame);
        int key = header.int16();
        int version = header.int16();
        int correlationId = header.int32();
        updateClientId(Objects.requireNonNullElse(header.nullableString(), ""));
        KafkaApi api = KafkaApi.find(key);
        CallLayout layout = Layouts.find(key);
        if (layout == null || !layout.versions.has(version) && api != KafkaApi.API_VERSIONS) {
            throw new MalformedRequest("version " + version + " of request " + (layout == null ? key : layout.name)
                    + " is not served: let the client ask for the versions, or set them to those of Kafka 2.1 to 4.2");
        }
        boolean served = api != null && loop.serves(api) && (api.has(version) || api == KafkaApi.API_VERSIONS);
        if (!passesLoginCheck(api, served)) {
            return;
        }
        if (api != null && served) {
            serve(link.responses.add(api, version, correlationId), version, frame, laterBytes);
        } else if (!loop.node.directory().isCaughtUp()) {
            // The node may serve this kind of request in a moment, and the client would treat a refusal as final.
            link.closer.finish();
        } else {
            refuseUnserved(layout, version, correlationId, frame);
        }
    }

    /**
     * Returns whether the state of the login allows the request. If not, the connection is being closed. A client that
     * skips SASL is logged in here by its certificate, if it has one.
     */
    private boolean passesLoginCheck(@Nullable KafkaApi api, boolean served) {
        if (link.login.hasExpired() && api != KafkaApi.SASL_HANDSHAKE && api != KafkaApi.SASL_AUTHENTICATE) {
            link.disconnect("the client's token has expired, and the client did not send a new one");
            return false;
        }
        if (link.gateway.isLoggedIn()) {
            return true;
        }
        if (++requestsBeforeLogin > MAX_REQUESTS_BEFORE_LOGIN) {
            link.disconnect("the client sent more than " + MAX_REQUESTS_BEFORE_LOGIN + " requests without a login");
            return false;
        }
        // ApiVersions and the two SASL requests are the only served requests without a handler.
        boolean isLoginStep = served && !loop.handlers.containsKey(api);
        return isLoginStep || link.login.withoutSasl();
    }

    /** Stores the client's id, shortened if necessary. After the login, charges the change in its size. */
    private void updateClientId(String sent) {
        String id = sent.substring(0, Math.min(sent.length(), MAX_CLIENT_ID_CHARS));
        if (link.gateway.isLoggedIn() && !id.equals(clientId)) {
            link.heap().add((long) TextHeap.bytes(id) - TextHeap.bytes(clientId));
        }
        clientId = id;
    }

    /** Responds with {@code UNSUPPORTED_VERSION} to a request that Kafka defines, but Sluice does not serve. */
    private void refuseUnserved(CallLayout layout, int version, int correlationId, ByteBuf frame) {
        String text = "the request " + layout.name + " is not served";
        loop.reportUnserved(link.principal().tenant(), layout.name, text);
        long startNs = loop.services.timers().nowNs();
        skipHeaderTags(frame, layout, version);
        RequestFields request = new RequestFields(frame, layout, version);
        CallRefusal refusal = new CallRefusal(layout, request, KafkaError.UNSUPPORTED_VERSION, text + " by Sluice");
        int responseBytes = link.responses.write(layout, version, correlationId, refusal::write);
        link.worked(responseBytes);
        chargeTimeSince(startNs);
    }

    /**
     * Calls the request's handler, charges the request, and passes the handler's result to the response queue.
     *
     * @param sentVersion differs from the version in {@code request} only for an unknown version of ApiVersions
     * @param laterBytes the size of the body if it arrives after this frame, else 0
     */
    private void serve(ResponseQueue.Place request, int sentVersion, ByteBuf frame, int laterBytes) {
        // The records of a Produce request are charged as received bytes instead, until they have their outcome.
        int retainedBytes = request.api == KafkaApi.PRODUCE ? 0 : frame.readableBytes();
        long startNs = loop.services.timers().nowNs();
        Future<KafkaResponse> response = callHandler(request, sentVersion, frame, laterBytes);
        link.body.begun();
        if (!request.hasRecords()) {
            chargeTimeSince(startNs);
        }
        if (response.failed()) {
            link.input.stop();
        } else if (!response.isComplete() && link.gateway.isLoggedIn()) {
            chargeHeap(request, RequestCosts.heapBytes(retainedBytes, request.entryCount));
        }
        response.onComplete(outcome -> link.responses.complete(request, outcome));
    }

    /** Validates the body, and serves the request here or relays it. An exception becomes a failed future. */
    private Future<KafkaResponse> callHandler(
            ResponseQueue.Place request, int sentVersion, ByteBuf frame, int laterBytes) {
        KafkaApi api = request.api;
        try {
            skipHeaderTags(frame, api.layout, request.version);
            int entryCount = laterBytes > 0 ? 0 : RequestFields.check(frame, api.layout, request.version);
            // The handler of Produce charges the batches itself.
            request.entryCount = api == KafkaApi.PRODUCE ? 0 : entryCount;
            link.held.begins(request, frame);
            link.body.begin(frame, laterBytes);
            if (loop.relay.takes(link, api)) {
                return loop.relay.relay(link, api, sentVersion, frame);
            }
            RequestFields fields = new RequestFields(frame, api.layout, request.version);
            return switch (api) {
                case API_VERSIONS -> Future.succeededFuture(serveApiVersions(sentVersion, fields));
                case SASL_HANDSHAKE -> Future.succeededFuture(link.login.handshake(sentVersion, fields));
                case SASL_AUTHENTICATE -> link.login.authenticate(fields);
                default ->
                    Objects.requireNonNull(loop.handlers.get(api)).handle(new KafkaRequest(link, sentVersion, fields));
            };
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    /** Moves the frame to the request's body. Only the header of a flexible version ends with tagged fields. */
    private static void skipHeaderTags(ByteBuf frame, CallLayout layout, int version) {
        KafkaReader header = new KafkaReader(frame, layout.isFlexible(version));
        header.tags();
    }

    private KafkaResponse serveApiVersions(int version, RequestFields request) {
        software = ClientSoftware.of(request);
        return loop.versions(version, software);
    }

    private void chargeTimeSince(long startNs) {
        link.worked(RequestCosts.timedBytes(loop.services.timers().nowNs() - startNs));
    }

    /** Charges the heap of an open request. Fails the connection if the request is large and the tenant is full. */
    private void chargeHeap(ResponseQueue.Place request, long bytes) {
        String refusal = bytes > RequestCosts.FREE_BYTES ? link.heap().refusal(bytes) : null;
        request.heapBytes = bytes;
        openHeapBytes += bytes;
        link.heap().add(bytes);
        if (refusal != null) {
            link.failed(request.api, new Refusal(ErrorCode.QUOTA_EXCEEDED, refusal, 0));
        }
    }

    /** Releases the heap of a completed request, and charges its response as work unless it carries records. */
    void completed(ResponseQueue.Place request, int responseBytes) {
        if (request.heapBytes > 0) {
            openHeapBytes -= request.heapBytes;
            link.heap().add(-request.heapBytes);
        }
        if (!request.hasRecords()) {
            link.worked(responseBytes);
        }
    }
}
