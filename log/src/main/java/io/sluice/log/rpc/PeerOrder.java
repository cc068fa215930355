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
 * Runs what each peer appends to each group in the order in which it came, whatever connections it came over. Safe for
 * any thread.
 *
 * <p>JRaft would keep the answers in that order too, by numbers that it takes away when a connection closes: one that
 * is answered after that, since the disk was slow, holds up the answers of the next connection for minutes. The leader
 * puts answers in order itself.
 */
final class PeerOrder implements AutoCloseable {
    private static final int MAX_COUNT = 4_096;
    private static final int QUEUE = 10_000;
    private static final int IDLE_S = 60;

    private final Map<Pair, Line> lines = new ConcurrentHashMap<>();
    private final Map<String, UnappliedEntries> unappliedByGroup = new ConcurrentHashMap<>();

    private record Pair(String group, String from) {}

    private record Line(ExecutorService thread, UnappliedEntries unapplied) {}

    /**
     * Has a request served, or refused for now.
     *
     * @param otherwise for groups that are not open here: they refuse it
     */
    void run(AppendEntriesRequest request, Executor otherwise, Runnable serve, Runnable busy) {
        Pair pair = new Pair(request.getGroupId(), request.getServerId());
        Node replica = replica(request);
        if (replica == null || (lines.size() >= MAX_COUNT && !lines.containsKey(pair))) {
            otherwise.execute(serve);
            return;
        }
        Line line = lines.computeIfAbsent(pair, this::newLine);
        line.thread().execute(() -> {
            if (line.unapplied().admit(request, appliedIndex(replica))) {
                serve.run();
            } else {
                busy.run();
            }
        });
    }

    private Line newLine(Pair pair) {
        return new Line(thread(), unappliedByGroup.computeIfAbsent(pair.group(), none -> new UnappliedEntries()));
    }

    /** Whether requests of this peer for this group have been served. */
    boolean serves(AppendEntriesRequest request) {
        return lines.containsKey(new Pair(request.getGroupId(), request.getServerId()));
    }

    /**
     * The connection over which a leader sent this request has closed, as when its process ends. The replica's election
     * timer starts anew, and so is due just after the leader's time is up. Else that may be a whole period later.
     */
    void closed(AppendEntriesRequest request) {
        Line line = lines.get(new Pair(request.getGroupId(), request.getServerId()));
        Node replica = replica(request);
        if (line != null && replica != null) {
            line.thread().execute(() -> {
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
            // It holds nothing more, and refuses the request itself.
            return Long.MAX_VALUE;
        }
    }

    /** Null unless it is open on this node. */
    private static @Nullable Node replica(AppendEntriesRequest request) {
        PeerId id = new PeerId();
        return id.parse(request.getPeerId()) ? NodeManager.getInstance().get(request.getGroupId(), id) : null;
    }

    private static ExecutorService thread() {
        ThreadPoolExecutor one =
                new ThreadPoolExecutor(1, 1, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(QUEUE), task -> {
                    Thread created = new Thread(task, "log-append");
                    created.setDaemon(true);
                    return created;
                });
        one.allowCoreThreadTimeOut(true);
        return one;
    }

    @Override
    public void close() {
        lines.values().forEach(line -> line.thread().shutdown());
    }
}
