package io.sluice.queuegroups.api;

import io.sluice.protocol.FormatFeature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The types of command that a shard's log can contain. Each constant lists its number in the log, followed by the
 * payload layouts that this release reads (only layout 1 if none is listed). Numbers are never reused.
 *
 * <p>A <em>layout</em> has the number of the {@link io.sluice.protocol.FormatVersion} that introduced it. It may be
 * logged once that version is in force in the shard, because then every replica can read it. A new field requires a new
 * layout, and so does a new flag or a new value of an enum in the payload.
 *
 * <p>The package {@code command} has the payloads. Some constants keep an earlier word: {@code PRESENCE} means session
 * state, {@code KEEP} means soft-delete, and {@code SCREEN} is a selector scan.
 */
public enum CommandType {
    /** This and the following types come from the control shard: definitions and administrative changes. */
    DEFINE_GROUP(1, 1, 3),
    DEFINE_QUEUE(2, 1, 3, 4, 5, 6, 7),
    DELETE_QUEUE(3),
    DELETE_GROUP(4),
    PURGE_QUEUE(5, 1, 4),
    REDRIVE(6, 1, 3),
    CHANGE_SUBSCRIPTION(7),
    PICK_MESSAGES(8),
    SEEK(12, 3, 4),
    END_PRESENCE(13, 3),
    KEEP_DELETED(14, 4),
    HOLD_EXPIRY(44, 4),
    EXPECT_LOCKOUT(15, 4),
    TRUNCATE(62, 4),
    COPY_SUBSCRIPTION(70, 5, 6),
    KEEP_SUBSCRIPTION(76, 5),
    SET_MODE(94, 6),
    SET_FLOORS(109, 7),
    RESET_OFFSETS(118, 7),
    PUT_SCHEDULE(120, 7),
    /** This and the following types restore data from an archive of tenants. */
    RESTORE_MESSAGES(9, 2),
    RESTORE_PRODUCER(10, 2),
    RESTORE_COUNTERS(11, 2),
    /** This and the following types come from gateways, on behalf of clients. */
    OPEN_PRODUCER(16, 1, 4, 6),
    CLOSE_PRODUCER(17),
    PUBLISH(18, 1, 3, 4, 5, 6, 7),
    SUBSCRIBE(19, 1, 3, 4, 5, 6, 7),
    UNSUBSCRIBE(20, 1, 3, 5, 6),
    SETTLE(21, 1, 5, 7),
    SET_PREFETCH(22, 1, 3, 4),
    DETACH_CONSUMER(23, 1, 4, 5, 6),
    ATTACH_CONSUMER(24, 1, 5),
    TIME_OUT(90, 6),
    ACK_OFFSETS(117, 7),
    GATEWAY_LOST(25),
    SKIP_SEQUENCES(26, 1, 6),
    RECEIVE(27, 1, 2, 3, 4, 6),
    SETTLE_RECEIPTS(28, 1, 6, 7),
    CLAIM(29, 3, 4, 6),
    CHANGE_PRESENCE(30, 3, 5, 6),
    DECLARE(31, 3, 4),
    CHANGE_ROUTING(60, 3, 4),
    COUNT_READS(63, 4),
    MOVE_LINK_CURSOR(91, 6),
    DECIDE(92, 6, 7),
    CHECK_PREPARED(93, 6),
    TRANSACT(80, 5, 6),
    /** This and the following types are proposed by a shard's leader. */
    TICK(32),
    RELOCATE(33, 1, 3, 6, 7),
    INDEX_PAGE(83, 6),
    RAISE_VERSION(34),
    STATE_HASH(35),
    SET_LIMITS(36, 1, 7),
    FAN_OUT(37),
    SCREEN(38, 3, 4),
    SORT_LANES(45, 3),
    PAUSE_WORK(100, 7),
    FORWARD(42, 3, 4, 5, 7),
    FORWARDED(43, 3, 5),
    FORGET_USAGE(46, 3),
    OUTAGE(40, 4),
    SUSPEND_GROUP(41, 4),
    DROP(47, 4),
    EVICT_ACKED(116, 7),
    ADVANCE_SCHEDULES(121, 7),
    LIMIT_ABSENT_SESSIONS(99, 7),
    GRANT_UNACKED(71, 5),
    GATEWAY_SILENT(95, 7),
    EVICT_PRODUCERS(97, 7),
    MARK(81, 5),
    MARKED(82, 5),
    /**
     * This and the following types move a group to another shard. The source shard logs the first two, and the target
     * shard logs the others.
     */
    HOLD_GROUP(48),
    LEAVE_GROUP(49),
    IMPORT_STATE(50),
    IMPORT_MESSAGES(51),
    ADOPT_GROUP(52),
    FORGET_IMPORT(53);

    private static final CommandType[] ALL = values();

    private final int wire;
    private final List<Integer> layouts;

    CommandType(int wire) {
        this(wire, 1);
    }

    CommandType(int wire, Integer... layouts) {
        this.wire = wire;
        this.layouts = List.of(layouts);
    }

    /** Returns the number that identifies this type in the log and between nodes. */
    public int wire() {
        return wire;
    }

    /**
     * Returns whether this type can change which messages are checked out to consumers or pull receives. However small
     * such a command is, it may deliver or requeue a thousand runs.
     */
    public boolean changesDeliveries() {
        return switch (this) {
            case SUBSCRIBE,
                    SETTLE,
                    UNSUBSCRIBE,
                    SET_PREFETCH,
                    DETACH_CONSUMER,
                    ATTACH_CONSUMER,
                    TIME_OUT,
                    ACK_OFFSETS,
                    RECEIVE,
                    SETTLE_RECEIPTS,
                    SCREEN,
                    FAN_OUT -> true;
            default -> false;
        };
    }

    /** Returns whether this release can read the given layout of this type. */
    public boolean supports(int layout) {
        return layouts.contains(layout);
    }

    /** Returns whether this release can read the given layout of this type, and that layout defines all the flags. */
    public boolean supports(int layout, int flags) {
        int known = switch (this) {
            case PUBLISH -> FormatFeature.MANDATORY_PUBLISH.isIn(layout) ? ShardCommand.MANDATORY | 0b1111 : 0b11;
            case REDRIVE -> FormatFeature.SELECTORS.isIn(layout) ? 0b1 : 0;
            case SCREEN ->
                (FormatFeature.LARGE_SELECTORS.isIn(layout) ? 0b1 : 0)
                        | (FormatFeature.OMITTED_KEYS.isIn(layout) ? 0b10 : 0);
            case RELOCATE -> relocateFlags(layout);
            case SUBSCRIBE ->
                (FormatFeature.SUBSCRIPTION_OPTIONS.isIn(layout) ? 0b1 : 0)
                        | (FormatFeature.UNRESUMABLE_CONSUMERS.isIn(layout) ? 0b10 : 0)
                        | (FormatFeature.MERGED_CONSUMERS.isIn(layout) ? 0b100 : 0);
            case SETTLE -> settleFlags(layout);
            case SETTLE_RECEIPTS -> reasonsFlag(layout);
            case ATTACH_CONSUMER -> FormatFeature.MERGED_CONSUMERS.isIn(layout) ? 0b1 : 0;
            case UNSUBSCRIBE -> unsubscribeFlags(layout);
            case CHANGE_PRESENCE -> FormatFeature.AWAITED_CLIENTS.isIn(layout) ? 0b1 : 0;
            case RECEIVE ->
                FormatFeature.SUBSCRIPTION_OPTIONS.isIn(layout)
                        ? 0b11
                        : FormatFeature.VISIBILITY_TIMEOUTS.isIn(layout) ? 0b1 : 0;
            case SET_PREFETCH ->
                FormatFeature.SHARED_PREFETCH.isIn(layout)
                        ? 0b11
                        : FormatFeature.SUBSCRIPTION_OPTIONS.isIn(layout) ? 0b1 : 0;
            case DETACH_CONSUMER -> detachFlags(layout);
            case DEFINE_QUEUE, FORWARD -> FormatFeature.LOSSLESS_REDEFINITION.isIn(layout) ? ShardCommand.LOSSLESS : 0;
            case COPY_SUBSCRIPTION -> FormatFeature.SUBSCRIPTION_MODES.isIn(layout) ? 0b1 : 0;
            case SET_LIMITS -> FormatFeature.CLIENT_EXPIRY.isIn(layout) ? 0b1 : 0;
            case CLOSE_PRODUCER, PICK_MESSAGES -> 0b1;
            default -> 0;
        };
        known |= this == PUBLISH ? publishFlags(layout) : 0;
        known |= (this == PUBLISH || this == PURGE_QUEUE) && FormatFeature.PARTITIONS.isIn(layout)
                ? ShardCommand.PARTITION_ZERO_ONLY
                : 0;
        known |= this == FORWARD ? forwardFlags(layout) : 0;
        known |= (this == FORWARD || this == FORWARDED) && FormatFeature.OUTCOMES_ON_ARRIVAL.isIn(layout) ? 0b1 : 0;
        known |= this == DEFINE_QUEUE && FormatFeature.PARTITION_POLICIES.isIn(layout) ? 0b1 : 0;
        known |= this == DEFINE_QUEUE && FormatFeature.QUEUE_ROLES.isIn(layout) ? 0b10 : 0;
        known |= heapFlags(layout);
        known |= FormatFeature.QUOTAS_ACROSS_SHARDS.isIn(layout) && mayCreateCounted()
                ? ShardCommand.OTHER_SHARD_COUNTS
                : 0;
        return supports(layout) && (flags & ~known) == 0;
    }

    private static int publishFlags(int layout) {
        return (FormatFeature.TAKEOVER_BARRIER.isIn(layout) ? ShardCommand.FENCED : 0)
                | (FormatFeature.KAFKA.isIn(layout) ? ShardCommand.STAMPED : 0)
                | (FormatFeature.KAFKA_TRANSACTIONS.isIn(layout) ? ShardCommand.UNCOMMITTED : 0)
                | (FormatFeature.KEYED_DIGESTS.isIn(layout) ? ShardCommand.KEYED_DIGEST : 0)
                | (FormatFeature.EARLY_CONFIRMS.isIn(layout) ? ShardCommand.EARLY_CONFIRM : 0)
                | (FormatFeature.SHARING.isIn(layout) ? ShardCommand.LINKED : 0)
                | (FormatFeature.SEQUENCE_STEPS.isIn(layout) ? ShardCommand.SEQUENCED : 0);
    }

    private int heapFlags(int layout) {
        return (layout >= overLimitSince() ? ShardCommand.OVER_LIMIT : 0)
                | (FormatFeature.HEAP_OVERDRAFT.isIn(layout) && mayOverdraw() ? ShardCommand.NO_OVERDRAFT : 0);
    }

    /**
     * Returns whether a command of this type may grow the state although its tenant has reached its heap limit. The
     * growth is then charged to the tenant's overdraft.
     */
    public boolean mayOverdraw() {
        return switch (this) {
            case OPEN_PRODUCER, PUBLISH, SKIP_SEQUENCES, SUBSCRIBE, RECEIVE, CLAIM, CHANGE_PRESENCE, TRANSACT -> true;
            default -> false;
        };
    }

    private static int forwardFlags(int layout) {
        return (FormatFeature.GUARDED_CHANGES.isIn(layout) ? ShardCommand.FAR_OVER_LIMIT : 0)
                | (FormatFeature.OUTBOX_TURNS.isIn(layout) ? 0b10 : 0);
    }

    private static int relocateFlags(int layout) {
        return (FormatFeature.SHARED_RELOCATION.isIn(layout) ? 0b1 : 0)
                | (FormatFeature.INDEX_PAGES.isIn(layout) ? 0b10 : 0)
                | (FormatFeature.CONSOLIDATED_LANES.isIn(layout) ? 0b100 : 0);
    }

    private static int settleFlags(int layout) {
        return (FormatFeature.MERGED_CONSUMERS.isIn(layout) ? 0b11 : 0b1)
                | (FormatFeature.TIMED_OUT_CONSUMERS.isIn(layout) ? 0b1100 : 0)
                | reasonsFlag(layout);
    }

    private static int reasonsFlag(int layout) {
        return FormatFeature.FAILURE_REASONS.isIn(layout) ? 0b10000 : 0;
    }

    private static int unsubscribeFlags(int layout) {
        return (FormatFeature.SUBSCRIPTION_OPTIONS.isIn(layout) ? 0b1 : 0)
                | (FormatFeature.AWAITED_CLIENTS.isIn(layout) ? 0b10 : 0)
                | (FormatFeature.UNSENT_AT_END.isIn(layout) ? 0b100 : 0);
    }

    private static int detachFlags(int layout) {
        return (FormatFeature.SUSPECT_TRIALS.isIn(layout) ? 0b11 : 0)
                | (FormatFeature.AWAITED_CLIENTS.isIn(layout) ? 0b100 : 0)
                | (FormatFeature.MERGED_TRIALS.isIn(layout) ? 0b1000 : 0)
                | (FormatFeature.UNSENT_AT_END.isIn(layout) ? 0b10000 : 0);
    }

    /** Returns whether a command of this type may create an object that {@link TenantCounts} counts. */
    public boolean mayCreateCounted() {
        return this == SUBSCRIBE || this == RECEIVE || this == DECLARE || this == CHANGE_ROUTING;
    }

    /**
     * Returns the first layout that has the flag {@link ShardCommand#OVER_LIMIT}, or {@link Integer#MAX_VALUE} if no
     * layout of this type has it.
     */
    public int overLimitSince() {
        return switch (this) {
            case CHANGE_ROUTING, CLAIM, CHANGE_PRESENCE, DECLARE, FORWARD -> 3;
            case OPEN_PRODUCER, SUBSCRIBE, RECEIVE -> 4;
            case COPY_SUBSCRIPTION, TRANSACT -> 5;
            case ACK_OFFSETS -> 7;
            case RESET_OFFSETS -> FormatFeature.OFFSET_RESETS.since();
            default -> Integer.MAX_VALUE;
        };
    }

    /** Returns whether this type is a step in moving a group to another shard. */
    public boolean movesGroup() {
        return wire >= HOLD_GROUP.wire && wire <= FORGET_IMPORT.wire;
    }

    /** Returns the type with the given number, or null if this release has no such type. */
    public static @Nullable CommandType find(int wire) {
        for (CommandType type : ALL) {
            if (type.wire == wire) {
                return type;
            }
        }
        return null;
    }
}
