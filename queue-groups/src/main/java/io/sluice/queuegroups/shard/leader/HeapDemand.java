package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapUse;
import io.sluice.config.OverdraftPurpose;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap that a command may add to the state, estimated from the command alone. Immutable.
 *
 * @param purpose the purpose for which the command uses the overdraft, if its tenant has no heap capacity left
 * @param alsoGrows a second use, for which the tenant also needs capacity or overdraft
 */
record HeapDemand(
        long bytes, OverdraftPurpose purpose, @Nullable HeapUse alsoGrows) {
    private static final int THING_BYTES = 2_000;
    private static final int SMALL_THING_BYTES = 200;
    private static final int ROW_BYTES = 600;
    private static final int ENTRY_BYTES = 150;
    private static final int FILTER_LEVEL_BYTES = 250;
    /** Parsed and indexed, a selector or a pattern takes many times its text. */
    private static final int BYTES_FOR_TEXT_BYTE = 8;
    /** A larger claim or selector leaves the consumers' part of the overdraft alone. */
    private static final int MAX_CONSUMER_BYTES = 8 << 10;

    /**
     * Returns the use for which a command of this type needs heap capacity, or null. A PUBLISH also needs capacity for
     * its messages.
     */
    static @Nullable HeapUse useOf(CommandType type) {
        return switch (type) {
            case DECLARE, CHANGE_ROUTING -> HeapUse.QUEUES;
            case SUBSCRIBE, COPY_SUBSCRIPTION, RECEIVE, CLAIM, CHANGE_PRESENCE, TRANSACT, RESET_OFFSETS ->
                HeapUse.SUBSCRIPTIONS;
            case OPEN_PRODUCER, PUBLISH, SKIP_SEQUENCES -> HeapUse.PRODUCERS;
            case ACK_OFFSETS -> HeapUse.BACKLOG;
            default -> null;
        };
    }

    static HeapDemand of(ShardCommand command) {
        long headBytes = command.head().remaining();
        long parsedBytes = THING_BYTES + BYTES_FOR_TEXT_BYTE * headBytes;
        return switch (command.type()) {
            case PUBLISH, SKIP_SEQUENCES -> continuing(0);
            case ACK_OFFSETS -> continuing(BYTES_FOR_TEXT_BYTE * headBytes);
            case OPEN_PRODUCER -> continuing(SMALL_THING_BYTES + headBytes);
            case TRANSACT ->
                continuing(stepBytes(
                        TransactCommand.read(new PayloadReader(command)).step()));
            case CHANGE_PRESENCE ->
                ofEntries(ChangeSessionStateCommand.read(new PayloadReader(command))
                        .state());
            case RECEIVE -> ofReceives(ReceiveCommand.read(new PayloadReader(command)));
            case CLAIM -> {
                boolean hasWill = ClaimCommand.read(new PayloadReader(command)).willCount() > 0;
                yield consuming(ROW_BYTES + headBytes + command.sizeBytes(), hasWill ? HeapUse.BACKLOG : null);
            }
            case SUBSCRIBE -> {
                String where = SubscribeCommand.read(new PayloadReader(command))
                        .subscription()
                        .where();
                yield consuming(parsedBytes, where.isEmpty() ? null : HeapUse.CLIENTS);
            }
            default -> continuing(parsedBytes);
        };
    }

    /** Returns the demand of the mark that a QoS 2 PUBLISH sets in a session state, or null if it sets none. */
    static @Nullable HeapDemand ofMark(ShardCommand publish) {
        TransactionParts parts = PublishCommand.isTransaction(publish.flags())
                ? PublishCommand.read(new PayloadReader(publish)).transaction()
                : null;
        if (parts == null) {
            return null;
        }
        for (TransactionParts.Pushed each : parts.settlements()) {
            if (each.epoch() == TransactionParts.Pushed.MARK) {
                boolean acks = each.settlement().firstTag() > StoredMqttSession.LAST_PACKET_ID;
                return new HeapDemand(ENTRY_BYTES, acks ? OverdraftPurpose.ACK : OverdraftPurpose.CONTINUE, null);
            }
        }
        return null;
    }

    private static HeapDemand continuing(long bytes) {
        return new HeapDemand(bytes, OverdraftPurpose.CONTINUE, null);
    }

    private static HeapDemand consuming(long bytes, @Nullable HeapUse alsoGrows) {
        return new HeapDemand(
                bytes, bytes > MAX_CONSUMER_BYTES ? OverdraftPurpose.CONTINUE : OverdraftPurpose.CONSUME, alsoGrows);
    }

    private static long stepBytes(TransactionStep step) {
        return switch (step.kind()) {
            case INIT -> (long) ROW_BYTES + TextHeap.bytes(step.name());
            case ADD, RECHECK ->
                (long) ROW_BYTES * step.partitions().size() + ENTRY_BYTES + TextHeap.bytes(step.consumerGroup());
            case STAGE -> SMALL_THING_BYTES + ofEntries(step.entries()).bytes;
            case COMMIT, ABORT, FORCE_ABORT, READ_OFFSETS, EXTEND, KEEP_ALIVE -> 0;
        };
    }

    private static HeapDemand ofEntries(Map<String, String> entries) {
        long bytes = 0;
        boolean onlyDelivers = true;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            String name = entry.getKey();
            if (!entry.getValue().isEmpty()) {
                bytes += ENTRY_BYTES + TextHeap.entryBytes(name, entry.getValue());
                bytes += StoredMqttSession.isFilter(name) ? indexBytes(name) : 0;
                onlyDelivers &= StoredMqttSession.isDelivery(name);
            }
        }
        return new HeapDemand(bytes, onlyDelivers ? OverdraftPurpose.CONSUME : OverdraftPurpose.CONTINUE, null);
    }

    private static long indexBytes(String filter) {
        long levelCount = KeySyntax.hasWildcard(filter)
                ? filter.chars().filter(c -> c == '/').count()
                : 0;
        return ENTRY_BYTES + TextHeap.bytes(filter) + FILTER_LEVEL_BYTES * levelCount;
    }

    private static HeapDemand ofReceives(ReceiveCommand receive) {
        long namedBytes = 0;
        long selectorBytes = 0;
        for (ReceiveCommand.Request request : receive.requests()) {
            namedBytes += request.subscription().isEmpty() ? 0 : THING_BYTES;
            selectorBytes +=
                    (long) BYTES_FOR_TEXT_BYTE * TextHeap.bytes(request.spec().where());
        }
        return new HeapDemand(
                namedBytes + selectorBytes, OverdraftPurpose.CONSUME, selectorBytes == 0 ? null : HeapUse.CLIENTS);
    }
}
