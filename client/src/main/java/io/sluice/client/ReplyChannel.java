package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.RepliesOpened;
import io.sluice.protocol.frame.SendReply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements request and reply for a client. A request is a published message whose header {@code reply-to} contains
 * the client's <em>reply address</em>. The server sends replies to that address directly over the connection, without a
 * queue. This class obtains the address, collects the replies to the client's requests, and sends the client's own
 * replies.
 *
 * <p>A reply address ends with its connection, so the requests that were already published then fail. The other
 * requests wait for the next connection. <em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class ReplyChannel implements Channel {
    static final int MAX_REPLIES = 10_000;
    private static final int MAX_REQUESTS = 65_536;
    private static final long MAX_TIMEOUT_MS = 86_400_000;

    /** A request id that no pending request has, so that the refusal of a reply goes to the client's listener. */
    private static final int UNTRACKED = Integer.MAX_VALUE;

    private static final int MAX_WATCHED = 1_024;
    /**
     * The number of request ids below {@link #UNTRACKED} that replies with an {@link OversizeHandler} use in rotation.
     */
    private static final int WATCHED_IDS = 1 << 20;

    private final ClientSession session;
    private final Map<Integer, OversizeHandler> watched = new LinkedHashMap<>();
    private final Map<Long, OpenRequest> requests = new LinkedHashMap<>();
    private final MessageValidator validator = new MessageValidator(Integer.MAX_VALUE, MessageBounds.WIDE);
    private @Nullable Link link;
    private @Nullable String address;
    private @Nullable SluiceException end;
    private boolean opening;
    private long lastNumber;
    private long watchCount;

    /**
     * Is called if the server refuses a reply as too large. It must not refer to a message's body, because it is kept
     * long after its reply.
     */
    interface OversizeHandler {
        void refused(SluiceException refusal);
    }

    private static final class OpenRequest {
        final CompletableFuture<List<ReplyMessage>> result = new CompletableFuture<>();
        final List<ReplyMessage> replies = new ArrayList<>(1);
        final BiConsumer<String, PublishCallback> publish;
        final int wantedCount;
        final long timeoutMs;
        /** Whether the timeout for the replies begins only when the request is stored. */
        final boolean patient;

        Runnable cancelTimeout = () -> {};

        OpenRequest(BiConsumer<String, PublishCallback> publish, int wantedCount, long timeoutMs, boolean patient) {
            this.timeoutMs = timeoutMs;
            this.patient = patient;
            this.publish = publish;
            this.wantedCount = wantedCount;
        }
    }

    ReplyChannel(ClientSession session) {
        this.session = session;
    }

    /**
     * Sends a request, and returns a future of up to {@code count} replies. Any thread.
     *
     * @param patient whether the timeout for the replies begins only when the request is stored
     * @param publish publishes the request with the given reply address
     */
    CompletableFuture<List<ReplyMessage>> ask(
            int count, long timeoutMs, boolean patient, BiConsumer<String, PublishCallback> publish) {
        if (count < 1 || count > MAX_REPLIES) {
            throw new IllegalArgumentException("count: must be 1 to " + MAX_REPLIES + ", is " + count);
        }
        if (timeoutMs < 1 || timeoutMs > MAX_TIMEOUT_MS) {
            throw new IllegalArgumentException("timeoutMs: must be 1 to " + MAX_TIMEOUT_MS + ", is " + timeoutMs);
        }
        OpenRequest request = new OpenRequest(publish, count, timeoutMs, patient);
        session.onLoop(() -> begin(request));
        if (session.callbacks().isClosed()) {
            request.result.completeExceptionally(ClientSession.closed());
        }
        return request.result;
    }

    private void begin(OpenRequest request) {
        if (end != null || requests.size() >= MAX_REQUESTS) {
            request.result.completeExceptionally(
                    end != null
                            ? end
                            : new SluiceException(
                                    ErrorCode.THROTTLED,
                                    MAX_REQUESTS + " requests wait for replies already; send fewer at once"));
            return;
        }
        long number = ++lastNumber;
        requests.put(number, request);
        if (request.patient) {
            awaitStored(number, request, session.waitTimer().begin(request.timeoutMs, WaitTimer.Awaited.RESPONSE));
        } else {
            awaitReplies(number, request);
        }
        if (address == null) {
            open();
        } else {
            publish(number, request);
        }
    }

    private void awaitStored(long number, OpenRequest request, WaitTimer.Wait wait) {
        long stepMs = wait.stepMs();
        if (stepMs == 0) {
            finish(number, late(address == null ? "sent" : "confirmed", request));
        } else {
            request.cancelTimeout = session.timer(stepMs, () -> awaitStored(number, request, wait));
        }
    }

    private void awaitReplies(long number, OpenRequest request) {
        request.cancelTimeout =
                session.timer(request.timeoutMs, () -> finish(number, address == null ? late("sent", request) : null));
    }

    private SluiceException late(String participle, OpenRequest request) {
        String why = session.waitTimer().explain(request.timeoutMs);
        return new SluiceException(
                ErrorCode.UNAVAILABLE,
                "the request could not be " + participle + " within " + request.timeoutMs + " ms" + why);
    }

    private void stored(long number, OpenRequest request) {
        if (requests.containsKey(number)) {
            request.cancelTimeout.run();
            awaitReplies(number, request);
        }
    }

    private void open() {
        if (link == null || opening || requests.isEmpty()) {
            return;
        }
        opening = true;
        session.request(
                link,
                new PendingRequest(frame -> opened((RepliesOpened) frame), refusal -> {
                    opening = false;
                    failAll(new SluiceException(refusal.code(), refusal.message()));
                }),
                OpenReplies::new);
    }

    private void opened(RepliesOpened frame) {
        address = frame.address();
        new LinkedHashMap<>(requests).forEach(this::publish);
    }

    private void publish(long number, OpenRequest request) {
        request.publish.accept(address + "." + number, (sequence, rejection) -> {
            if (rejection != null) {
                session.onLoop(() -> finish(number, rejection));
            } else if (request.patient) {
                session.onLoop(() -> stored(number, request));
            }
        });
    }

    /** Adds a reply to its request. A late reply is dropped. */
    void replied(Replied frame) {
        OpenRequest request = requests.get(frame.number());
        if (request == null) {
            return;
        }
        try {
            request.replies.add(read(frame.messages()));
        } catch (DamagedBodyException damaged) {
            session.callbacks().error(damaged);
        }
        if (request.replies.size() == request.wantedCount) {
            finish(frame.number(), null);
        }
    }

    private ReplyMessage read(ByteBuffer message) {
        int at = message.position();
        String problem = validator.checkOne(message, at, message.limit());
        if (problem != null) {
            throw new DamagedBodyException("a damaged reply: " + problem, null);
        }
        byte[] body = MessageReader.body(message, at);
        if ((MessageFormat.flags(message, at) & MessageFormat.COMPRESSED_LZ4) != 0) {
            body = BodyCodec.decompress(
                    body,
                    MessageFormat.uncompressedBytes(message, at),
                    session.options().maxBodyBytes());
        }
        return new ReplyMessage(body, MessageFormat.key(message, at), MessageReader.headers(message, at));
    }

    private void finish(long number, @Nullable Throwable failure) {
        OpenRequest request = requests.remove(number);
        if (request == null) {
            return;
        }
        request.cancelTimeout.run();
        if (failure == null) {
            request.result.complete(List.copyOf(request.replies));
        } else {
            request.result.completeExceptionally(failure);
        }
    }

    private void failAll(SluiceException reason) {
        List.copyOf(requests.keySet()).forEach(number -> finish(number, reason));
    }

    /** Sends a reply to an address. Any thread. */
    void reply(@Nullable String to, Message message) {
        reply(to, message, null);
    }

    /**
     * Sends a reply to an address. Any thread.
     *
     * @param tooLarge is called on the event loop if the reply exceeds the tenant's size limit
     */
    void reply(@Nullable String to, Message message, @Nullable OversizeHandler tooLarge) {
        if (to == null || to.length() > SendReply.MAX_ADDRESS_CHARS) {
            throw new IllegalArgumentException("the message is no request: it has no address in its header reply-to");
        }
        String problem = MessageWriter.problem(message);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (!session.has(Features.REPLIES)) {
            throw new SluiceException(ErrorCode.FORBIDDEN, ClientSession.unsupported("replies"));
        }
        ByteBuffer bytes = MessageWriter.toBuffer(message);
        if (bytes.remaining() > session.maxMessageBytes()) {
            throw new SluiceException(
                    ErrorCode.TOO_LARGE,
                    "reply of " + bytes.remaining() + " bytes, the server accepts at most "
                            + session.maxMessageBytes());
        }
        session.onLoop(() -> {
            if (link == null) {
                session.callbacks()
                        .error(new SluiceException(
                                ErrorCode.UNAVAILABLE, "a reply was dropped: there is no connection"));
            } else {
                link.send(new SendReply(tooLarge == null ? UNTRACKED : watch(tooLarge), to, bytes));
            }
        });
    }

    /**
     * Stores a handler under a new request id. The server does not confirm a reply, so nothing shows when a handler is
     * no longer needed, and only the latest ones are kept.
     */
    private int watch(OversizeHandler tooLarge) {
        int id = UNTRACKED - 1 - (int) (watchCount++ % WATCHED_IDS);
        watched.put(id, tooLarge);
        if (watched.size() > MAX_WATCHED) {
            watched.remove(watched.keySet().iterator().next());
        }
        return id;
    }

    void refused(int requestId, SluiceException refusal) {
        OversizeHandler tooLarge = watched.remove(requestId);
        if (tooLarge != null && refusal.code() == ErrorCode.TOO_LARGE) {
            tooLarge.refused(refusal);
        }
    }

    @Override
    public void connected(Link newLink) {
        link = newLink;
        open();
    }

    @Override
    public void disconnected() {
        if (address != null) {
            failAll(new SluiceException(
                    ErrorCode.UNAVAILABLE,
                    "the connection ended before the replies came; the request may have been handled"));
        }
        link = null;
        address = null;
        opening = false;
    }

    @Override
    public void ended(SluiceException reason) {
        end = reason;
        failAll(reason);
    }
}
