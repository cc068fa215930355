package io.sluice.app.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.regex.Pattern;

/** Drops errors that libraries log although they are normal, or are reported elsewhere. Safe for any thread. */
final class RoutineErrors extends Filter<ILoggingEvent> {
    private static final String RAFT = "com.alipay.sofa.jraft.";
    private static final String GRID = "com.hazelcast.";
    private static final String VERTX = "io.vertx.core.";

    private static final List<Rule> RULES = List.of(
            // A leadership ends before its first entry is committed, or with requests under way.
            new Rule(RAFT + "core.", "^Fail to run ConfigurationChangeDone.*Leader stepped down"),
            new Rule(RAFT + "core.Replicator", "^Fail, response term \\d+ dismatch"),
            // A request for the members while a new leader still logs its own; the caller asks again.
            new Rule(RAFT + "core.", "refused configuration concurrent changing"),
            // An election or a peer's request comes while a replica closes. Only then does connecting fail at once.
            new Rule(RAFT, ": (Node is shutting down|Client service is uninitialized\\.)$"),
            new Rule(RAFT, "^Fail to (init (sending )?channel|check install snapshot connection) to"),
            // RaftMetaFile refuses to store a vote while its replica closes. It reports a failed disk itself.
            new Rule(RAFT + "core.NodeImpl", "^Node \\S+ failed to persist (term|votedFor)"),
            // ThrottledSnapshotStorage warns of a copy that ends early. A node whose disk failed logs another error.
            new Rule(RAFT + "storage.snapshot.remote.CopySession", "^Fail to copy data"),
            // JRaft cancels a copy by interrupting its thread.
            new Rule(RAFT + "storage.snapshot.", "ClosedByInterruptException"),
            // The leader repeats its offer of a snapshot just as the copy ends.
            new Rule(RAFT + "rpc.", "NullPointerException: curCopier"),
            // When a node leaves, the grid repeats its calls, and may get two answers.
            new Rule(GRID, "already responseReceived for callback"),
            // After a split, the grid refuses the calls of a former member or master.
            new Rule(GRID, "CallerNotMemberException|claims mastership but|Caller is not master node"),
            // The event bus reports failed writes twice: to the sender, and as a promise that was completed before.
            new Rule(VERTX + "impl.", ": Promise already completed$"),
            // A peer refuses this node's certificate on the event bus. Raft reports the same, once a second.
            new Rule(VERTX + "net.impl.", "SSLHandshakeException: .*Received fatal alert"),
            // A shard undeploys its verticles while Vert.x closes and does the same.
            new Rule(VERTX + "impl.deployment.", "^Undeploy failed.*: (Already undeployed|Unknown deployment)$"));

    /** @param text is searched in "message: class of the exception: its message" */
    private record Rule(String loggerPrefix, Pattern text) {
        Rule(String loggerPrefix, String text) {
            this(loggerPrefix, Pattern.compile(text));
        }

        boolean covers(ILoggingEvent event) {
            if (!event.getLoggerName().startsWith(loggerPrefix)) {
                return false;
            }
            IThrowableProxy thrown = event.getThrowableProxy();
            String cause = thrown == null ? "" : ": " + thrown.getClassName() + ": " + thrown.getMessage();
            return text.matcher(event.getFormattedMessage() + cause).find();
        }
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return event.getLevel().isGreaterOrEqual(Level.WARN) && RULES.stream().anyMatch(rule -> rule.covers(event))
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
