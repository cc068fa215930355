package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stages and reads the offsets of a consumer group that transactions write. The shard commits such offsets without the
 * coordinator. So the coordinator's copy has the right names and sizes but not the values, and reads go to the shard.
 *
 * <p><em>Invariants:</em> a read waits for all stagings that have passed the check of their member. So a partition's
 * new owner cannot miss what its former owner has staged. <em>Confined to:</em> the group's event loop.
 */
final class TransactedOffsets {
    /** A read of more offsets than this requests all offsets, so that its command stays small. */
    private static final int MAX_NAMED = 1_000;

    private final String clientId;
    private final GroupSessionState sessionState;
    private final Set<Future<?>> stagings = new HashSet<>(0);

    TransactedOffsets(ConsumerGroupKey key, GroupSessionState sessionState) {
        this.clientId = ConsumerGroupEntries.clientId(key.groupId());
        this.sessionState = sessionState;
    }

    /** @param changes offsets are staged; the head and removals are written at once */
    Future<StepOutcome.Status> stage(String name, TransactionStep.Writer writer, Map<String, String> changes) {
        Map<String, String> offsets = new HashMap<>();
        Map<String, String> others = new HashMap<>();
        changes.forEach((entry, value) ->
                (StoredConsumerGroup.isOffset(entry) && !value.isEmpty() ? offsets : others).put(entry, value));
        TransactionStep step = TransactionStep.stage(name, writer, clientId, sessionState.fenced(offsets));
        if (step.sizeBytes() > TransactionStep.MAX_STAGED_BYTES) {
            return Future.succeededFuture(StepOutcome.Status.TOO_MANY_OFFSETS);
        }
        Future<Void> written = others.isEmpty() ? Future.succeededFuture() : sessionState.write(others);
        Future<StepOutcome.Status> staged = written.compose(done -> sessionState.transact(step))
                .map(outcome -> {
                    if (outcome.status() == StepOutcome.Status.DONE) {
                        offsets.forEach(sessionState::copyStaged);
                    } else if (outcome.status() == StepOutcome.Status.DEPOSED) {
                        sessionState.close();
                    }
                    return outcome.status();
                });
        stagings.add(staged);
        return staged.onComplete(ended -> stagings.remove(staged));
    }

    /** Whether a {@link #read} of these names may copy all offsets. */
    boolean copiesAll(Set<String> names) {
        return names.size() > MAX_NAMED && (!sessionState.isExact() || !stagings.isEmpty());
    }

    /**
     * Reads offsets after the stagings that are in flight.
     *
     * @param names the names of the offsets' entries; null for all
     */
    Future<ReadOffsets> read(@Nullable Set<String> names) {
        return Future.join(List.copyOf(stagings)).transform(ended -> {
            if ((sessionState.isExact() || names != null && names.isEmpty()) && !sessionState.hasEnded()) {
                return Future.succeededFuture(ReadOffsets.of(sessionState.stored(), names));
            }
            Map<String, String> wanted = new HashMap<>();
            if (names != null && names.size() <= MAX_NAMED) {
                names.forEach(name -> wanted.put(name, ""));
            }
            return sessionState
                    .transact(TransactionStep.readOffsets(clientId, wanted))
                    .map(outcome -> ReadOffsets.of(new StoredConsumerGroup(new TreeMap<>(outcome.entries())), names));
        });
    }
}
