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
 * Handles message bodies that cannot be read. Damaged data is never served, and damage stops the node. The consumer is
 * closed both at its gateway and in the log, so that its messages are requeued. The error that the consumer receives
 * reveals nothing about other tenants.
 *
 * <p>The leader's UNSUBSCRIBE can fail, or be lost when the node stops. So the gateway also unsubscribes a consumer
 * that is closed with {@code INTERNAL}, and retransmits that command to any later leader.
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
        LOG.error(
                "{}: group {}: cannot read entry {}. The consumer is closed and must subscribe again. Check"
                        + " the disk",
                logName,
                group.groupId(),
                deliver.index(),
                failure);
        if (failure instanceof DamagedLogException) {
            fatal.onFatal(logName, failure);
        }
        propose.accept(new UnsubscribeCommand().from(group.tenantId(), group.groupId(), origin, deliver.sender()));
        return new ShardEvent.ConsumerClosed(
                deliver.sender(), deliver.epoch(), ErrorCode.INTERNAL, "messages could not be read; subscribe again");
    }
}
