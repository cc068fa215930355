package io.sluice.queuegroups.shard.dispatch;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.api.FatalLogError;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What happens when bodies cannot be read: nothing damaged is ever served, the consumer is closed here and in the log,
 * so that its messages return to their queue, and damage ends the node. What the consumer is told names nothing of
 * other tenants.
 *
 * <p>The leader's UNSUBSCRIBE can fail, or end with the node. So the gateway also unsubscribes a consumer that is
 * closed with {@code INTERNAL}, and retransmits that command to any later leader.
 *
 * <p>Safe for any thread.
 */
public final class BodyFailures {
    private static final Logger LOG = LoggerFactory.getLogger(BodyFailures.class);

    private final String logName;
    private final FatalLogError fatal;
    private final Consumer<ShardCommand> propose;

    /** @param propose logs a command of the leader's own; any thread */
    public BodyFailures(String logName, FatalLogError fatal, Consumer<ShardCommand> propose) {
        this.logName = logName;
        this.fatal = fatal;
        this.propose = propose;
    }

    ShardEvent bodiesLost(QueueGroupVerticle group, long origin, Effect.Deliver deliver, Exception failure) {
        LOG.error("{}: group {}: cannot read entry {}", logName, group.groupId(), deliver.index(), failure);
        if (failure instanceof DamagedLogException) {
            fatal.onFatal(logName, failure);
        }
        propose.accept(new UnsubscribeCommand().from(group.tenantId(), group.groupId(), origin, deliver.sender()));
        return new ShardEvent.ConsumerClosed(
                deliver.sender(), deliver.epoch(), ErrorCode.INTERNAL, "messages could not be read; subscribe again");
    }
}
