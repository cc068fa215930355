package io.sluice.log.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the AppendEntries requests that a follower receives in order. {@link VertxRpcServer} passes them to this class,
 * which serves those of each sending node and Raft group on one thread, in the order of their arrival, even across
 * connections. It refuses entries while the follower has too many that it has not applied ({@link UnappliedEntries}).
 * Safe for any thread.
 *
 * <p>This class replaces JRaft's own ordering. JRaft also orders the responses, by sequence numbers that it discards
 * when a connection closes. If a slow disk delays a response beyond that close, the responses on the next connection
 * are blocked for minutes. This class leaves the responses unordered, because the leader sorts them itself.
 */
final class AppendSequencer implements AutoCloseable {
    /** The most queues, each of which has a thread. Requests that would need a further queue are served unordered. */
    private static final int MAX_COUNT = 4_096;

    private static final int MAX_QUEUED = 10_000;
    private static final int IDLE_S = 60;

    private final Map<Pair, PeerQueue> queues = new ConcurrentHashMap<>();
    private final Map<String, UnappliedEntries> unappliedByGroup = new ConcurrentHashMap<>();

    private record Pair(String group, String from) {}

    private record PeerQueue(ExecutorService thread, UnappliedEntries unapplied) {}

    /**
     * Queues a request, and later runs either {@code serve} or, if the follower has too many unapplied entries,
     * {@code busy}.
     *
     * @param otherwise runs {@code serve} if the request's group is not open on this node, in which case JRaft refuses
     *     the request, or if there are too many queues
     */
    void run(AppendEntriesRequest request, Executor otherwise, Runnable serve, Runnable busy) {
        Pair pair = new Pair(request.getGroupId(), request.getServerId());
        Node replica = replica(request);
        if (replica == null || (queues.size() >= MAX_COUNT && !queues.containsKey(pair))) {
            otherwise.execute(serve);
            return;
        }
        PeerQueue queue = queues.computeIfAbsent(pair, this::newQueue);
        queue.thread().execute(() -> {
            if (queue.unapplied().admit(request, appliedIndex(replica))) {
                serve.run();
            } else {
                busy.run();
            }
        });
    }

    private PeerQueue newQueue(Pair pair) {
        return new PeerQueue(thread(), unappliedByGroup.computeIfAbsent(pair.group(), none -> new UnappliedEntries()));
    }

    /** Returns whether a queue exists for the request's sending node and Raft group. */
    boolean serves(AppendEntriesRequest request) {
        return queues.containsKey(new Pair(request.getGroupId(), request.getServerId()));
    }

    /**
     * Handles the close of the connection on which this heartbeat arrived, as when the leader's process ends. If the
     * heartbeat came from the current leader, the follower's election timer is restarted. The timer then fires just
     * after the leader's lease expires. Otherwise it could fire a whole election timeout later.
     */
    void closed(AppendEntriesRequest request) {
        PeerQueue queue = queues.get(new Pair(request.getGroupId(), request.getServerId()));
        Node replica = replica(request);
        if (queue != null && replica != null) {
            queue.thread().execute(() -> {
                if (request.getServerId().equals(String.valueOf(replica.getLeaderId()))) {
                    replica.resetElectionTimeoutMs(replica.getOptions().getElectionTimeoutMs());
                }
            });
        }
    }

    private static long appliedIndex(Node replica) {
        try {
            return replica.getLastAppliedLogIndex();
        } catch (IllegalStateException closing) {
            // The replica is closing, and refuses the request itself.
            return Long.MAX_VALUE;
        }
    }

    /** Returns the replica to which the request is addressed, or null if it is not open on this node. */
    private static @Nullable Node replica(AppendEntriesRequest request) {
        PeerId id = new PeerId();
        return id.parse(request.getPeerId()) ? NodeManager.getInstance().get(request.getGroupId(), id) : null;
    }

    private static ExecutorService thread() {
        ThreadPoolExecutor one =
                new ThreadPoolExecutor(1, 1, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_QUEUED), task -> {
                    Thread created = new Thread(task, "log-append");
                    created.setDaemon(true);
                    return created;
                });
        one.allowCoreThreadTimeOut(true);
        return one;
    }

    @Override
    public void close() {
        queues.values().forEach(queue -> queue.thread().shutdown());
    }
}
