package io.sluice.log.raft;

import io.sluice.log.raft.MemberMessage.Answer;
import io.sluice.log.raft.MemberMessage.Question;
import io.sluice.log.raft.MemberMessage.Verdict;
import io.sluice.log.raft.ReplicaFile.Replica;
import io.sluice.log.raft.ReplicaFile.Stage;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a new replica admitted to its Raft group. It sends a request to join to all other nodes every second, until the
 * leader's {@link ReplicaAdmission} reports that the replica has joined.
 *
 * <p>A replica that is already a member sends the same request while it has no leader. Raft does not notify a replica
 * of its removal, so the leader's refusal is how the replica detects it. Safe for any thread.
 */
final class JoinRequester implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JoinRequester.class);
    private static final long ASK_EVERY_MS = 1000;
    private static final int REQUESTS_PER_LOG_LINE = 10;
    /** The refusals after which a member treats itself as removed. A deposed leader can briefly refuse in error. */
    private static final int REFUSALS_UNTIL_REMOVED = 5;

    private final Vertx vertx;
    private final Replica replica;
    private final ReplicaFile file;
    private final Map<String, SocketAddress> peers;
    private final LocalReplica localReplica;
    private final BiFunction<String, Question, CompletableFuture<Answer>> ask;
    private final String log;
    private final String self;
    private long timer;
    private int asks;
    private volatile boolean joined;
    /** Whether a leader has responded since the last log message about the wait. */
    private boolean leaderResponded;
    /** The peers whose last response showed that they have no complete replica either. */
    private final Set<String> incomplete = new TreeSet<>();

    private int refusals;
    private boolean done;

    /** The local replica. */
    interface LocalReplica {
        long lastIndex();

        boolean hasLeader();

        /** Returns whether the replica leads, which proves that it is a voter. */
        boolean leads();

        /** Called when the leader reports that this former member has been removed. */
        void removed(String why);
    }

    /** The node's identity, peers and transport, and the name of the log. */
    record Parts(
            Vertx vertx,
            String log,
            String self,
            Map<String, SocketAddress> peers,
            BiFunction<String, Question, CompletableFuture<Answer>> ask) {}

    JoinRequester(Parts parts, Replica replica, ReplicaFile file, LocalReplica localReplica) {
        this.vertx = parts.vertx();
        this.log = parts.log();
        this.self = parts.self();
        this.peers = parts.peers();
        this.ask = parts.ask();
        this.replica = replica;
        this.file = file;
        this.localReplica = localReplica;
        this.joined = replica.stage() == Stage.MEMBER;
    }

    synchronized void start() {
        timer = vertx.setPeriodic(1, ASK_EVERY_MS, none -> askAll());
    }

    /** Returns whether the replica has joined. Never blocks. */
    boolean hasJoined() {
        return joined;
    }

    private synchronized void askAll() {
        if (done || (joined && localReplica.hasLeader())) {
            refusals = 0;
            return;
        }
        if (!joined && localReplica.leads()) {
            joined = true;
            var unused = vertx.executeBlocking(this::noteJoined);
            return;
        }
        Question question = new Question(log, self, replica.incarnation(), localReplica.lastIndex());
        for (String peer : peers.keySet()) {
            if (!peer.equals(self)) {
                var unused = ask.apply(peer, question).thenAccept(answer -> answered(peer, answer));
            }
        }
        if (++asks % REQUESTS_PER_LOG_LINE == 0 && !joined) {
            logWait(question.lastIndex());
        }
    }

    private void logWait(long lastIndex) {
        if (leaderResponded) {
            LOG.info("log {} is still joining as incarnation {}, at entry {}", log, replica.incarnation(), lastIndex);
        } else {
            LOG.warn(
                    "log {} has no leader from which this node could copy it{}. Start the nodes that still"
                            + " have their data. If they are not a majority, run `sluice recover SURVIVOR NEW`, where"
                            + " SURVIVOR is the data directory of one of them, or restore a backup"
                            + " (docs/operations/disaster-recovery.md)",
                    log,
                    incomplete.isEmpty() ? "" : ", and " + incomplete + " lack it too");
        }
        leaderResponded = false;
    }

    private synchronized void answered(String peer, Answer answer) {
        if (done) {
            return;
        }
        if (answer.verdict() == Verdict.NOT_LEADER && !answer.why().isEmpty()) {
            // Store the leader's address. It may have been added while this node was down, and it does not contact a
            // replica that it has removed.
            Peers.parse(answer.why(), peers::putIfAbsent);
        }
        if (joined) {
            if (answer.verdict() == Verdict.REFUSED && ++refusals == REFUSALS_UNTIL_REMOVED) {
                localReplica.removed(answer.why());
            }
            return;
        }
        leaderResponded |= answer.verdict() != Verdict.NOT_LEADER;
        if (answer.stage() == Stage.JOINING) {
            incomplete.add(peer);
        } else {
            incomplete.remove(peer);
        }
        // The first refusals are not logged, because the leader may not yet expect a replica that has just moved here.
        if (answer.verdict() == Verdict.REFUSED && asks % REQUESTS_PER_LOG_LINE == 0) {
            LOG.error("log {}: leader {} refuses to admit this node: {}{}", log, peer, answer.why(), remedy(answer));
        }
        if (answer.verdict() == Verdict.JOINED) {
            joined = true;
            noteJoined();
        }
    }

    private String remedy(Answer refusal) {
        SocketAddress own = peers.get(self);
        return own == null || refusal.members().newestIncarnation(self) > 0
                ? ""
                : ". This node waits until it is added: run `sluice node add %s --host %s --raft-port %d`"
                        .formatted(self, own.host(), own.port());
    }

    private boolean noteJoined() {
        try {
            file.write(Stage.MEMBER, replica.incarnation());
            LOG.info("log {} has joined as incarnation {}", log, replica.incarnation());
        } catch (IOException e) {
            // This is harmless: the next start asks again, and receives the same response.
            LOG.warn(
                    "log {} has joined, but could not record that on disk: {}. This is harmless: the next"
                            + " start asks the leader again",
                    log,
                    e.getMessage());
        }
        return true;
    }

    @Override
    public synchronized void close() {
        done = true;
        vertx.cancelTimer(timer);
    }
}
