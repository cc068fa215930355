package io.sluice.benchmark.chaos;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** What can be done to a cluster. */
public enum ChaosFault {
    /** SIGKILL of any node, which starts again after a while. */
    KILL_NODE,
    /** SIGKILL of the node that leads a shard. */
    KILL_LEADER,
    /** SIGKILL of the node that leads the control shard. */
    KILL_CONTROL,
    /** SIGKILL of one node, and of another while the first one catches up. */
    KILL_IN_TURN,
    /**
     * SIGKILL of the node that leads a shard which a queue group is leaving or coming to, in the middle of the move.
     */
    KILL_IN_MOVE,
    /** SIGTERM of any node, which starts again after a while. */
    STOP_NODE,
    /** Every node stopped in order and started again, one after the other. */
    ROLLING,
    /** SIGSTOP of any node, for 3 to 25 s. */
    FREEZE_NODE,
    /** SIGSTOP of the node that leads a shard, for 3 to 25 s. */
    FREEZE_LEADER,
    /** SIGKILL of so many nodes that no majority is left. */
    KILL_MAJORITY,
    /** SIGSTOP of so many nodes that no majority is left. */
    FREEZE_MAJORITY,
    /** A majority restarts at each other's addresses, and later at their own. The names follow 8 s late. */
    SWAP_ADDRESSES,
    /** The connections of all clients to a node are aborted. */
    CUT_CLIENTS,
    /** Limits changed and a queue made by REST. */
    REST,
    /** Encryption at rest is switched off, or on again. A run begins with it on. */
    SWITCH_ENCRYPTION,
    /** A node and the others do not reach each other; clients reach all. */
    CUT_BOTH,
    /** The same for the node that leads a shard, at least until another one leads it. */
    CUT_LEADER,
    /** What a node sends to the others is dropped. */
    CUT_OUT,
    /** What the others send to a node is dropped. */
    CUT_IN,
    /** Queue groups go to another shard and back while they are used. */
    MOVE_GROUP,
    /** Partition 0 and another one go to another shard and back. */
    MOVE_PARTITIONS,
    /** As {@link #KILL_IN_MOVE}, for any partition. */
    KILL_IN_PARTITION_MOVE,
    /** A work queue and a stream get one more partition. */
    ADD_PARTITION,
    /** A tenant gets a dedicated shard, and gives it back. */
    PLACE_TENANT,
    /** SIGKILL of a node, which comes back without its folder. */
    REPLACE_NODE,
    /** A node is added to the cluster, and removed again. */
    GROW,
    /** The disk of a node is filled to below {@code log.reserveBytes}. */
    DISK_LOW,
    /** The disk of a node is filled to the last byte. */
    DISK_FULL,
    /** Each force on a node that leads a shard takes 50 to 500 ms. */
    DISK_SLOW,
    /** A force fails on any node, which ends itself. */
    DISK_FAILS,
    /** The power of any node is cut: it is gone, and so is any part of what was written and not forced. */
    POWER_CUT,
    /** The power of all nodes is cut at once. */
    BLACKOUT,
    /** The clock of any node jumps by up to two days, forwards or back, and later returns. */
    CLOCK_JUMP,
    /** The clocks of all nodes but one do, by the same time. */
    CLOCKS_JUMP,
    /** Packets between a node and the others take 20 to 100 ms longer. */
    DELAY,
    /** A node goes on with half of its heap for a while. */
    LITTLE_MEMORY,
    /** No force returns on the node that leads a shard, until the node ends itself. */
    DISK_DEAD,
    /** No force returns on the node that leads a shard. This and all that follow are {@link PartialFaults}. */
    DISK_HANGS,
    /** The same on another node. */
    DISK_HANGS_FOLLOWER,
    /** No read returns on the node that leads a shard, while a consumer needs a backlog from its disk. */
    READ_HANGS,
    /** The apply thread of a shard's leader is stuck in its machine. */
    APPLY_HANGS,
    /** The disk of a shard's leader reports less room than {@code log.reserveBytes}. */
    DISK_LOW_LEADER,
    /** The disks of all nodes do. */
    DISKS_LOW,
    /** Each force takes 1.5 s on all nodes. */
    DISKS_SLOW,
    /** A shard's leader and one other node do not reach each other. */
    CUT_LINK,
    /** The same for the control shard's leader, while a key in use on the other node is revoked. */
    CUT_CONTROL_LINK,
    /** Only the bus port is blocked between a shard's leader and one other node. */
    CUT_BUS,
    /** Only the Raft port is. */
    CUT_RAFT,
    /** Only the grid port is. */
    CUT_GRID,
    /** The bus port is blocked only for the connections that one of the two nodes makes. */
    CUT_BUS_ONE_WAY,
    /** The same for the Raft port. */
    CUT_RAFT_ONE_WAY;

    static final long UNBOUNDED_US = Long.MAX_VALUE / 4;
    private static final long HAND_OVER_US = 15_000_000;

    /** As it is written on the command line, for example {@code kill-node}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @throws IllegalArgumentException naming what there is */
    public static ChaosFault of(String label) {
        return Arrays.stream(values())
                .filter(fault -> fault.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no fault \"" + label + "\": there are " + labels()));
    }

    static String labels() {
        return Arrays.stream(values()).map(ChaosFault::label).collect(Collectors.joining(","));
    }

    /**
     * Within which confirms and deliveries go on, while a majority is there: 3 s after a node dies or goes, 5 s where
     * it just falls silent, 15 s where it runs on but cannot do its job.
     */
    long boundUs() {
        return switch (this) {
            case FREEZE_NODE, FREEZE_LEADER, FREEZE_MAJORITY, CUT_BOTH, CUT_LEADER, CUT_IN, CUT_OUT, DISK_SLOW ->
                5_000_000;
            case DISK_LOW, DISK_FULL, DISK_DEAD, SWAP_ADDRESSES -> HAND_OVER_US;
            // No node could do better.
            case DISKS_LOW, DISKS_SLOW -> UNBOUNDED_US;
            default -> isPartial() ? HAND_OVER_US : 3_000_000;
        };
    }

    boolean isPartial() {
        return compareTo(DISK_HANGS) >= 0;
    }

    boolean needsNetwork() {
        return (name().startsWith("CUT_") && this != CUT_CLIENTS) || this == DELAY || this == SWAP_ADDRESSES;
    }

    boolean needsClock() {
        return this == CLOCK_JUMP || this == CLOCKS_JUMP;
    }

    boolean needsSmallDisk() {
        return this == DISK_FULL || this == DISK_LOW;
    }

    /** Mild ones, which go together with any other. */
    static List<ChaosFault> companions() {
        return List.of(CUT_CLIENTS, REST, MOVE_GROUP, ADD_PARTITION);
    }
}
