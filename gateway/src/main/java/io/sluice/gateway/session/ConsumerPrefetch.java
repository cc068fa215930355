package io.sluice.gateway.session;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.UnackedShare;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.RetransmissionTimer;
import io.sluice.protocol.frame.Throttled;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Verdict;

/**
 * The prefetch of one consumer: charges changes to the tenant's limits, and sends them until the shard has them.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class ConsumerPrefetch {
    private final SessionScope scope;
    private final ConsumerCommands commands;
    private final RetransmissionTimer timer;
    private final UnackedShare share;
    private final Runnable send = this::send;
    private Prefetch current;
    private boolean unconfirmed;
    private boolean stopped;

    ConsumerPrefetch(SessionScope scope, ConsumerCommands commands, RetransmissionTimer timer, Prefetch reserved) {
        this.scope = scope;
        this.commands = commands;
        this.timer = timer;
        this.current = reserved;
        this.share = new UnackedShare(scope.flow.gate, reserved.count());
    }

    Prefetch current() {
        return current;
    }

    UnackedShare share() {
        return share;
    }

    void change(Prefetch wanted) {
        if (share.change(wanted.count()) instanceof Verdict.Refused refused) {
            scope.link.send(new Throttled(refused.limit(), "tenant", 0, 0, 0));
            return;
        }
        current = wanted;
        scope.flow.operations.charge(1);
        if (scope.flow.operations.holds(send)) {
            int waitMs = (int) scope.flow.operations.waitMs();
            scope.link.send(new Throttled("operations.perSecond", "tenant", waitMs, 0, 0));
        } else {
            send();
        }
    }

    void send() {
        if (!stopped) {
            commands.setPrefetch(current);
            unconfirmed = true;
            timer.requested();
        }
    }

    void compare(ShardEvent.ConsumerState shard) {
        unconfirmed = shard.prefetchCount() != current.count() || shard.prefetchBytes() != current.bytes();
    }

    boolean awaitsAnswer() {
        return unconfirmed;
    }

    void resend() {
        if (unconfirmed) {
            commands.setPrefetch(current);
        }
    }

    /** The consumer leaves: a change that waits for the tenant's rate is not sent. */
    void stop() {
        stopped = true;
    }
}
