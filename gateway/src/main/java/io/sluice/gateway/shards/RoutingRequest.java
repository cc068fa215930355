package io.sluice.gateway.shards;

import io.sluice.gateway.flow.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.routing.RoutingChange;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One CHANGE_ROUTING, sent until its shard answers. <em>Confined to:</em> one event loop. */
public final class RoutingRequest {
    private static final int MOST_REPEATS = 6;

    private final RetriedCommand command;
    private final Consumer<@Nullable Refusal> outcome;

    /** @param outcome told once: why the change failed, or null */
    public RoutingRequest(ShardLink shards, Route route, RoutingChange change, Consumer<@Nullable Refusal> outcome) {
        this.outcome = outcome;
        ShardCommand sent = new ChangeRoutingCommand(change)
                .from(
                        route.tenantId,
                        route.groupId,
                        shards.origin().pack(),
                        shards.senders().add(this::on));
        this.command = new RetriedCommand(
                shards,
                route,
                sent,
                MOST_REPEATS,
                () -> end(Refusal.of(
                        ErrorCode.UNAVAILABLE,
                        "queue group " + route.group + " did not answer: send the request again")));
    }

    public void start() {
        command.start();
    }

    private void on(ShardEvent event) {
        if (!(event instanceof ShardEvent.Failed failed)) {
            end(null);
        } else if (failed.code() == ErrorCode.UNAVAILABLE) {
            command.retryAfterPause();
        } else {
            end(Refusal.of(failed.code(), failed.message()));
        }
    }

    private void end(@Nullable Refusal refusal) {
        command.end();
        outcome.accept(refusal);
    }
}
