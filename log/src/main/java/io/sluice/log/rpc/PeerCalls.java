package io.sluice.log.rpc;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends and serves Sluice's own messages between nodes over the Raft port. A <em>query</em> gets a response, and is
 * used to form and join Raft groups. A <em>notice</em> is one-way, and carries a node's health report.
 *
 * <p>A message has one byte with the length of the sending node's id, then the id, and then the payload. As for Raft's
 * messages, a node whose id differs from that in its certificate is refused. Safe for any thread. Responses to queries
 * are created on the given executor.
 */
public final class PeerCalls implements RpcProcessor<BytesValue>, AutoCloseable {
    static final String MESSAGE = BytesValue.class.getName();

    /** The first byte of a notice. A query has its version in that position. */
    private static final ByteString NOTICE = ByteString.copyFromUtf8("N");

    private static final long NOTICE_TIMEOUT_MS = 2_000;

    private final VertxRpcClient client = new VertxRpcClient();
    private final ByteString self;
    private final Executor executor;
    private final BiFunction<String, ByteString, ByteString> answerer;
    private volatile BiConsumer<String, ByteString> notices = (sender, notice) -> {};
    private volatile Consumer<String> disconnects = sender -> {};

    /** @param answerer creates the response to a node's query; it must not block */
    public PeerCalls(
            String self,
            RpcTransport transport,
            Executor executor,
            BiFunction<String, ByteString, ByteString> answerer) {
        ByteString id = ByteString.copyFromUtf8(self);
        this.self = ByteString.copyFrom(new byte[] {(byte) id.size()}).concat(id);
        this.executor = executor;
        this.answerer = answerer;
        client.use(() -> transport);
    }

    /** Sends a query to a node. The future fails if the node is unreachable or does not respond in time. */
    public CompletableFuture<ByteString> ask(String node, ByteString question, long timeoutMs) {
        return call(node, question, timeoutMs, executor);
    }

    /**
     * Sends a notice, which may get lost. A node whose release is older than format version 4 logs a warning for it.
     */
    public void tell(String node, ByteString notice) {
        var unused = call(node, NOTICE.concat(notice), NOTICE_TIMEOUT_MS, Runnable::run);
    }

    /** Sets the listener that receives each notice with the id of the sending node, on the event loop. */
    public void onNotice(BiConsumer<String, ByteString> listener) {
        notices = listener;
    }

    /** Sets the listener that receives a node's id, on the event loop, when the connection of its notices closes. */
    public void onDisconnect(Consumer<String> listener) {
        disconnects = listener;
    }

    static boolean isNotice(BytesValue call) {
        ByteString bytes = call.getValue();
        int start = bytes.isEmpty() ? 0 : 1 + Byte.toUnsignedInt(bytes.byteAt(0));
        return start < bytes.size() && bytes.substring(start).startsWith(NOTICE);
    }

    private CompletableFuture<ByteString> call(String node, ByteString question, long timeoutMs, Executor answeredOn) {
        CompletableFuture<ByteString> answer = new CompletableFuture<>();
        client.invokeAsync(
                new Endpoint(node, 0),
                BytesValue.of(self.concat(question)),
                null,
                new Answer(answer, answeredOn),
                timeoutMs);
        return answer;
    }

    /** Returns the sender's id, as the message states it. */
    static String asker(BytesValue question) {
        ByteString asked = question.getValue();
        int length = asked.isEmpty() ? -1 : asked.byteAt(0);
        if (length <= 0 || length >= asked.size()) {
            throw new IllegalArgumentException("the query does not name its sender");
        }
        return asked.substring(1, 1 + length).toStringUtf8();
    }

    @Override
    public void handleRequest(RpcContext context, BytesValue question) {
        ByteString asked = question.getValue();
        String asker = asker(question);
        ByteString body = asked.substring(1 + asked.byteAt(0));
        if (isNotice(question)) {
            context.getConnection().setAttribute(VertxRpcServer.ON_CLOSE, (Runnable) () -> disconnects.accept(asker));
            notices.accept(asker, body.substring(NOTICE.size()));
            context.sendResponse(BytesValue.getDefaultInstance());
        } else {
            context.sendResponse(BytesValue.of(answerer.apply(asker, body)));
        }
    }

    @Override
    public String interest() {
        return MESSAGE;
    }

    @Override
    public Executor executor() {
        return executor;
    }

    @Override
    public void close() {
        client.shutdown();
    }

    /** Completes the future of a query with its response. */
    private record Answer(CompletableFuture<ByteString> future, Executor executor) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            if (result instanceof BytesValue answer) {
                future.complete(answer.getValue());
            } else {
                future.completeExceptionally(failure == null ? new RemotingException("no response") : failure);
            }
        }
    }
}
