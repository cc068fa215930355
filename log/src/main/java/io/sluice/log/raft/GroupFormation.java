package io.sluice.log.raft;

import io.sluice.log.api.LogMembers;
import io.sluice.log.raft.MemberMessage.Answer;
import io.sluice.log.raft.MemberMessage.Question;
import io.sluice.log.raft.ReplicaFile.Replica;
import io.sluice.log.raft.ReplicaFile.Stage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides, when a log is opened, whether this node's replica is already a member of the Raft group, founds a new group
 * with its peers, or must join an existing group. A replica that joins gets a new <em>incarnation</em>: a number that
 * gives it a new identity in the group.
 *
 * <p>A replica that has lost its data must not vote as if it were new, because it could elect a leader that lacks a
 * confirmed entry. So a log is formed only while all its voters are present. Before any of them may vote, each records
 * on its own disk that it has never had any data of the log ({@link Stage#FORMING}). A replica whose directory is empty
 * while another replica is past that stage may have lost its data, and can join only under a new incarnation. If a
 * voter that does not respond could change the decision, the replica waits for it.
 *
 * <p><em>Confined to:</em> the thread that opens the log, which blocks in {@link #decide}.
 */
final class GroupFormation {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFormation.class);
    private static final long ASK_TIMEOUT_MS = 2_000;
    private static final long FIRST_PAUSE_MS = 25;
    private static final long PAUSE_MS = 250;
    private static final int PAUSES_PER_LOG_LINE = 20;
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private final String log;
    private final String self;
    private final LogMembers members;
    private final boolean replace;
    private final ReplicaFile file;
    private final Function<String, CompletableFuture<Answer>> peers;
    private final BooleanSupplier closed;

    /**
     * @param peers asks a node for the stage of its replica
     * @param closed returns whether the node is closing, which ends the wait
     */
    GroupFormation(
            Question question,
            LogMembers members,
            boolean replace,
            ReplicaFile file,
            Function<String, CompletableFuture<Answer>> peers,
            BooleanSupplier closed) {
        this.log = question.log();
        this.self = question.node();
        this.members = members;
        this.replace = replace;
        this.file = file;
        this.peers = peers;
        this.closed = closed;
    }

    /** Blocks until the replica's stage and incarnation are certain, and returns them. */
    Replica decide() throws IOException {
        Replica replica = file.read();
        for (int round = 0; mayNotVoteYet(replica); round++) {
            if (isAlone()) {
                return file.write(Stage.MEMBER, ReplicaFile.FIRST_INCARNATION);
            }
            Map<String, @Nullable Answer> answers = ask(members.voters());
            Replica next = step(replica, answers);
            if (next.equals(replica)) {
                pause(round, answers);
            }
            replica = next;
        }
        return replica;
    }

    private static boolean mayNotVoteYet(Replica replica) {
        return replica.stage() == Stage.NONE || replica.stage() == Stage.FORMING;
    }

    private boolean isAlone() {
        return members.voters().equals(List.of(self));
    }

    private Replica step(Replica replica, Map<String, @Nullable Answer> answers) throws IOException {
        String nodeWithLog = firstPast(answers, Stage.FORMING);
        if (replica.stage() == Stage.FORMING) {
            return nodeWithLog != null || allAtLeast(answers, Stage.FORMING)
                    ? file.write(Stage.MEMBER, ReplicaFile.FIRST_INCARNATION)
                    : replica;
        }
        if (nodeWithLog != null) {
            // One of the first learners may lead by now.
            answers.putAll(ask(members.learners()));
            return file.write(Stage.JOINING, newIncarnation(nodeWithLog, answers));
        }
        boolean partOfForming =
                members.voters().contains(self) || members.learners().contains(self);
        return partOfForming && allAtLeast(answers, Stage.NONE)
                ? file.write(Stage.FORMING, ReplicaFile.FIRST_INCARNATION)
                : replica;
    }

    private static @Nullable String firstPast(Map<String, @Nullable Answer> answers, Stage stage) {
        for (Map.Entry<String, @Nullable Answer> entry : answers.entrySet()) {
            Answer answer = entry.getValue();
            if (answer != null && answer.stage().compareTo(stage) > 0) {
                return entry.getKey();
            }
        }
        return null;
    }

    private static boolean allAtLeast(Map<String, @Nullable Answer> answers, Stage stage) {
        return answers.values().stream()
                .allMatch(answer -> answer != null && answer.stage().compareTo(stage) >= 0);
    }

    /**
     * Returns a new incarnation number. It is the number of seconds since {@link #EPOCH}, which makes it unique. It is
     * raised above every incarnation that the leader reports, so it is the newest even if a clock went back.
     */
    private int newIncarnation(String nodeWithLog, Map<String, @Nullable Answer> answers) throws IOException {
        if (hadVote(answers) && !replace) {
            throw new IOException("this node has nothing of log " + log + ", but node " + nodeWithLog
                    + " has it: the data directory is not the one that this node had, or its content is lost. "
                    + "Start with the right directory, or with --replace to bring the replica back from the others. "
                    + "If the whole directory is empty, the setting node.replaceIfEmpty does the same");
        }
        int incarnation = (int) Duration.between(EPOCH, Instant.now()).toSeconds();
        for (Answer answer : answers.values()) {
            if (answer != null) {
                incarnation = Math.max(incarnation, answer.members().newestIncarnation(self) + 1);
            }
        }
        LOG.warn(
                "log {} already exists: this node joins it as incarnation {}, at first without a vote. It"
                        + " votes once it has copied the log; no action is needed",
                log,
                incarnation);
        return incarnation;
    }

    /**
     * Returns whether this node has been a voter. The leader's response takes precedence, because a node that was added
     * later is among the configured members although it has never had a replica.
     */
    private boolean hadVote(Map<String, @Nullable Answer> answers) {
        for (Answer answer : answers.values()) {
            if (answer != null && !answer.members().voters().isEmpty()) {
                return answer.members().hasVoter(self);
            }
        }
        return members.voters().contains(self);
    }

    private Map<String, @Nullable Answer> ask(List<String> nodes) throws IOException {
        Map<String, CompletableFuture<Answer>> asked = new LinkedHashMap<>();
        nodes.stream().filter(node -> !node.equals(self)).forEach(node -> asked.put(node, peers.apply(node)));
        Map<String, @Nullable Answer> answers = new LinkedHashMap<>();
        for (Map.Entry<String, CompletableFuture<Answer>> entry : asked.entrySet()) {
            answers.put(entry.getKey(), await(entry.getValue()));
        }
        return answers;
    }

    private @Nullable Answer await(CompletableFuture<Answer> answer) throws IOException {
        try {
            return answer.get(2 * ASK_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a peer did not report the stage of its replica of log {}: {}", log, e.toString());
            return null;
        }
    }

    private void pause(int round, Map<String, @Nullable Answer> answers) throws IOException {
        if (closed.getAsBoolean()) {
            throw new IOException("the node is closed while log " + log + " waits for its peers");
        }
        if (round % PAUSES_PER_LOG_LINE == PAUSES_PER_LOG_LINE - 1) {
            List<String> missing = new ArrayList<>();
            answers.forEach((node, answer) -> {
                if (answer == null || answer.stage() == Stage.NONE) {
                    missing.add(node + (answer == null ? " (no response)" : " (not ready)"));
                }
            });
            LOG.warn(
                    "log {} does not exist yet, and is formed only when all its first voters run: waiting for {}."
                            + " Start them. If the cluster had data before, keep these nodes' data directories, which"
                            + " may hold the only copy (docs/operations/disaster-recovery.md)",
                    log,
                    missing);
        }
        try {
            // Nodes that start together become ready within about one disk write of each other.
            Thread.sleep(Math.min(PAUSE_MS, FIRST_PAUSE_MS * (round + 1)));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while log " + log + " waits for its peers", cause);
    }
}
