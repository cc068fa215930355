package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.RequestReceiver;
import io.sluice.gateway.spi.session.EscapedText;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.SendReply;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves one op of the JSON protocol as {@code POST /messages/OP}. The call counts as a connection of its tenant until
 * it has a response.
 *
 * <p><em>Invariants:</em> the body is read only after the login has an outcome. <em>Confined to:</em> one event loop.
 */
final class JsonHttpCall implements JsonClient, RequestReceiver {

    private static final String PATH = "/messages/";
    private static final List<String> OPS = Stream.concat(
                    Stream.of("publish", "transaction", "receive", "settle", "request", "reply"),
                    JsonDeferrals.OPS.stream())
            .toList();
    private static final int DEFAULT_TIMEOUT_MS = 5_000;
    private static final int MAX_REPLIES = 1_000;
    private static final int MAX_REPLY_BYTES = 1 << 20;
    private static final int MAX_QUERY_PARAMETERS = 4;
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    private final HttpServerRequest request;
    private final LoopServices services;
    private final LinkMeters meters;
    private final Peer peer;
    private final ClientConnection connection;
    private final BufferedPublishers publishers;
    private final JsonArray replies = new JsonArray();
    private final JsonWarnings warnings = new JsonWarnings();

    /** The settings without effect, which are reported if the call succeeds. */
    private List<IgnoredSetting> ignored = List.of();

    private String queue = "";
    private int wantedReplies;
    private long replyBytes;
    /** Whether the caller set no timeout. The default timeout does not count the time of a hold. */
    private boolean usualTimeout;

    private boolean stored;
    private boolean answered;

    private JsonHttpCall(HttpServerRequest request, LoopServices services, LinkMeters meters) {
        this.request = request;
        this.services = services;
        this.meters = meters;
        this.peer = services.peer(request);
        this.connection = services.connect(this);
        this.publishers = services.publishers(connection, peer, this, JsonProtocol.BUFFER_LIMITS);
    }

    static boolean isFor(HttpServerRequest request) {
        return request.path() != null && request.path().startsWith(PATH);
    }

    /** Starts a call. Returns null if the request is refused because of its head. */
    static @Nullable RequestReceiver accept(HttpServerRequest request, LoopServices services, LinkMeters meters) {
        meters.framesIn().add(1);
        Credential credential = Credential.Key.ofBasic(request.getHeader("Authorization"));
        boolean known = request.method().equals(HttpMethod.POST) && OPS.contains(op(request));
        if (!known || credential == null) {
            JsonHttpResponse refusal = known
                    ? JsonHttpResponse.refusal(
                            ErrorCode.UNAUTHENTICATED, "send the tenant's name and API key as user and password", 0)
                    : JsonHttpResponse.refusal(ErrorCode.NOT_FOUND, "use POST " + PATH + "OP with one of " + OPS, 0);
            refusal.send(request.response().putHeader("Connection", "close"));
            return null;
        }
        JsonHttpCall call = new JsonHttpCall(request, services, meters);
        request.pause();
        request.response().endHandler(ended -> call.abandoned()).closeHandler(closed -> call.abandoned());
        call.connection.open(
                new Login(credential, "", 0, Features.REPLIES | Features.SUBSCRIPTION_OPTIONS, new byte[0]));
        return call;
    }

    private static String op(HttpServerRequest request) {
        return request.path().substring(PATH.length());
    }

    @Override
    public void end(Buffer body) {
        meters.bytesIn().add(body.length());
        if (answered) {
            return;
        }
        JsonFields fields;
        try {
            fields = JsonFields.parse(body);
        } catch (DecodeException e) {
            refuse("the body must be one JSON object");
            return;
        }
        ignored = ignoredSettings(fields);
        queue = JsonWarnings.queueOf(fields);
        switch (op(request)) {
            case "publish" -> new JsonPublishes(publishers).publish(fields, JsonRequests.message(fields));
            case "transaction" -> new JsonPublishes(publishers).transaction(fields);
            case "receive" -> new JsonPulls(connection, this).receive(fields);
            case "settle" -> new JsonPulls(connection, this).settle(fields);
            case "request" -> ask(fields);
            case "reply" -> JsonRequests.reply(fields, connection, this, true);
            default -> new JsonDeferrals(connection, this, new JsonPublishes(publishers)).serve(op(request), fields);
        }
        String problem = fields.problem();
        if (problem != null) {
            refuse(problem);
        }
    }

    private List<IgnoredSetting> ignoredSettings(JsonFields fields) {
        List<IgnoredSetting> found = JsonOperation.of(op(request)).ignored(fields);
        if (request.query() != null) {
            Stream.of(request.query().split("&", MAX_QUERY_PARAMETERS + 1))
                    .limit(MAX_QUERY_PARAMETERS)
                    .filter(parameter -> parameter.indexOf('=') > 0)
                    .map(parameter -> parameter.substring(0, parameter.indexOf('=')))
                    .forEach(name -> found.add(JsonOperation.queryParameter(name)));
        }
        if (request.headers().contains(IDEMPOTENCY_KEY)) {
            found.add(JsonOperation.header(IDEMPOTENCY_KEY));
        }
        return found;
    }

    private void ask(JsonFields fields) {
        wantedReplies = (int) fields.number("count", 1, 1, MAX_REPLIES);
        usualTimeout = !fields.has("timeoutMs");
        long timeoutMs = fields.number("timeoutMs", DEFAULT_TIMEOUT_MS, 1, Receive.MAX_WAIT_MS);
        // The session completes this future at once.
        String replyAddress = connection
                .ask(Operations::openReplies)
                .onFailure(cause -> refused((Refusal) cause))
                .result();
        if (replyAddress != null) {
            Map<String, String> headers = fields.strings("headers");
            headers.put(SendReply.HEADER, replyAddress);
            new JsonPublishes(publishers)
                    .publish(fields, JsonRequests.message(fields).withHeaders(headers));
            awaitReplies(timeoutMs, 0);
        }
    }

    /**
     * Waits for the timeout in steps, because a timer cannot be cancelled and would keep a finished call in memory for
     * a minute.
     */
    private void awaitReplies(long leftMs, int heldMs) {
        if (answered) {
            return;
        }
        Hold hold = stored ? null : connection.publishHold();
        if (hold != null && usualTimeout && heldMs < Hold.MAX_MS) {
            services.timers().after(1_000, () -> awaitReplies(DEFAULT_TIMEOUT_MS, heldMs + 1_000));
        } else if (leftMs > 0) {
            services.timers().after(Math.min(leftMs, 1_000), () -> awaitReplies(leftMs - 1_000, heldMs));
        } else if (stored || !replies.isEmpty()) {
            answerReplies();
        } else {
            String why = hold == null ? "" : ", since it waited for " + hold.describe();
            reportIfHeld("the timeoutMs of a request ended");
            fail(
                    ErrorCode.UNAVAILABLE,
                    "the request was not confirmed within timeoutMs" + why + "; it may still arrive",
                    0);
        }
    }

    @Override
    public void replied(long number, ByteBuffer message) {
        if (answered) {
            return;
        }
        JsonObject json = new JsonObject();
        JsonFrames.message(message, message.position(), json);
        replies.add(json);
        replyBytes += message.remaining();
        peer.chargeUnsent(EscapedText.maxBytes(message, 1));
        if (replies.size() >= wantedReplies || replyBytes >= MAX_REPLY_BYTES) {
            answerReplies();
        }
    }

    private void answerReplies() {
        succeed(JsonObject.of("replies", replies));
        replies.clear();
    }

    @Override
    public void loggedIn(Welcome welcome) {
        request.resume();
    }

    @Override
    public void answer(JsonObject json, boolean hasMessages) {
        succeed(json);
    }

    @Override
    public void warn(IgnoredSetting setting) {
        warnings.reported(setting);
    }

    private void succeed(JsonObject result) {
        ignored.forEach(setting -> connection.reportIgnored(setting, queue));
        ignored = List.of();
        warnings.addTo(result);
        answer(JsonHttpResponse.of(result));
    }

    @Override
    public void refused(Refusal refusal) {
        fail(refusal.code, refusal.reason, refusal.retryAfterMs);
    }

    @Override
    public void refused(@Nullable Object id, Refusal refusal) {
        refused(refusal);
    }

    @Override
    public void sentAway(Dismissal away) {
        fail(away.code(), away.message(), 0);
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        stored = true;
        if (wantedReplies == 0) {
            succeed(JsonObject.of("confirmed", true));
        }
    }

    @Override
    public void scheduled(BufferedPublish publish, boolean replaced) {
        succeed(JsonObject.of("confirmed", true, "outcome", replaced ? "replaced" : "scheduled"));
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        refused(refusal);
    }

    @Override
    public void closed(BufferedPublishers.ProducerName producer, Refusal why) {
        refused(why);
    }

    @Override
    public boolean refuse(String problem) {
        fail(ErrorCode.BAD_FRAME, problem, 0);
        return true;
    }

    private void fail(ErrorCode code, String message, int retryAfterMs) {
        answer(JsonHttpResponse.refusal(code, message, retryAfterMs));
    }

    private void answer(JsonHttpResponse response) {
        if (answered) {
            return;
        }
        answered = true;
        meters.framesOut().add(1);
        meters.bytesOut().add(response.body().length());
        peer.chargeUnsent(response.body().length());
        if (!request.isEnded()) {
            request.resume();
        }
        response.send(request.response()).onComplete(written -> release());
    }

    /** Ends the call without a response, because the client has disconnected or the gateway has refused the body. */
    private void abandoned() {
        if (!answered) {
            answered = true;
            reportIfHeld("a caller hung up");
            release();
        }
    }

    private void reportIfHeld(String what) {
        Hold hold = stored || !request.isEnded() ? null : connection.publishHold();
        if (hold != null) {
            hold.report(services, connection, traits(), what);
        }
    }

    private void release() {
        connection.leaving();
        services.turn().atEnd(connection::closed);
    }

    @Override
    public Peer peer() {
        return peer;
    }

    @Override
    public LinkTraits traits() {
        LinkTraits traits = op(request).equals("settle")
                ? LinkTraits.of(meters.link(), Trait.ESCAPES_MESSAGES, Trait.ONLY_SETTLES)
                : LinkTraits.of(meters.link(), Trait.ESCAPES_MESSAGES);
        return traits.withHeap(2_400, 0, 0);
    }

    @Override
    public void close() {
        fail(ErrorCode.UNAVAILABLE, "the node ended the call, and its outcome is unknown: try again", 0);
    }

    @Override
    public void abort() {
        services.abort(request);
    }
}
