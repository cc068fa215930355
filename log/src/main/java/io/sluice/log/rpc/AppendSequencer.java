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
 * Serves the append requests of each peer and Raft group on one thread, in the order of their arrival, across
 * connections. It refuses requests while the replica has too many unapplied entries. Safe for any thread.
 *
 * <p>JRaft's own ordering also orders the responses, by sequence numbers that it discards when a connection closes. If
 * a slow disk delays a response beyond that close, the responses on the next connection are blocked for minutes. The
 * leader reorders responses itself, so this class does not.
 */
final class AppendSequencer implements AutoCloseable {
    private static final int MAX_COUNT = 4_096;
    private static final int MAX_QUEUED = 10_000;
    private static final int IDLE_S = 60;

    private final Map<Pair, PeerQueue> queues = new ConcurrentHashMap<>();
    private final Map<String, UnappliedEntries> unappliedByGroup = new ConcurrentHashMap<>();

    private record Pair(String group, String from) {}

    private record PeerQueue(ExecutorService thread, UnappliedEntries unapplied) {}

    /**
     * Queues a request, and later runs either {@code serve} or, if the replica is too far behind, {@code busy}.
     *
     * @param otherwise serves the request if its group is not open on this node; JRaft then refuses it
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

    /** Returns whether requests of this peer for this group have been served. */
    boolean serves(AppendEntriesRequest request) {
        return queues.containsKey(new Pair(request.getGroupId(), request.getServerId()));
    }

    /**
     * Restarts the replica's election timer, because the connection on which its leader sent this request has closed,
     * as when the leader's process ends. The timer then fires just after the leader's lease expires. Otherwise it could
     * fire a whole period later.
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
