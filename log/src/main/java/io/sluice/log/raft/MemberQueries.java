package io.sluice.log.raft;

import com.google.protobuf.ByteString;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.raft.MemberMessage.Answer;
import io.sluice.log.raft.MemberMessage.Question;
import io.sluice.log.raft.MemberMessage.Verdict;
import io.sluice.log.raft.ReplicaFile.Stage;
import io.sluice.log.rpc.PeerCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Serves and sends the queries ({@link MemberMessage}) with which nodes form and join Raft groups. A query for an open
 * log goes to that log's {@link ReplicaAdmission}. For a log that is not open yet, this class responds with the stage
 * that is recorded on disk. Safe for any thread.
 */
final class MemberQueries {
    private static final long ASK_TIMEOUT_MS = 2_000;
    private static final LogConfiguration UNKNOWN = new LogConfiguration(List.of(), List.of());

    private final Function<String, ReplicaFile> files;
    private final Map<String, ReplicaAdmission> open = new ConcurrentHashMap<>();

    /** @param files returns the replica file of the log with the given name */
    MemberQueries(Function<String, ReplicaFile> files) {
        this.files = files;
    }

    void opened(String log, ReplicaAdmission admission) {
        open.put(log, admission);
    }

    void closed(String log) {
        open.remove(log);
    }

    /** Returns the encoded response to a query from the node {@code asker}. */
    ByteString answer(String asker, ByteString bytes) {
        Question question = Question.decode(asker, bytes);
        ReplicaAdmission admission = open.get(question.log());
        Stage stage = files.apply(question.log()).stage();
        return (admission == null
                        ? new Answer(stage, Verdict.NOT_LEADER, "", UNKNOWN)
                        : admission.answer(stage, question))
                .encode();
    }

    static CompletableFuture<Answer> ask(PeerCalls calls, String node, Question question) {
        return calls.ask(node, question.encode(), ASK_TIMEOUT_MS).thenApply(Answer::decode);
    }
}
