package io.sluice.simulation;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the simulation does to a cluster. */
enum SimulatedFault {
    /** Another replica leads, though nothing is wrong. */
    MOVE_LEADER,
    /** A node is killed and starts again, with a higher boot number. */
    KILL,
    /** As {@link #KILL}, but the node's consumers die with it: their clients subscribe again, and resume nothing. */
    KILL_WITH_CONSUMERS,
    /** Entries with a leader's own commands fail, though it stays leader. Some of them are committed nevertheless. */
    OWN_PROPOSALS_FAIL,
    /** The log of a new leader denies for 500 ms that it leads, as during a transfer of leadership that fails. */
    LEADS_LATE,
    /** A node is frozen for a while, then continues. */
    FREEZE,
    /** Two nodes do not hear each other. */
    CUT_PAIR,
    /** One node is not heard by the others, but hears them; or the other way round. */
    CUT_ONE_WAY,
    /** One node and the others do not hear each other. */
    ISOLATE,
    /** Only the bus is blocked between two nodes. */
    CUT_BUS,
    /** Only Raft's port is. */
    CUT_RAFT,
    /** One of the two ports is, in one direction. */
    CUT_PORT_ONE_WAY,
    /** No force returns on a node. Its apply threads wait for the disk too. */
    FORCE_HANGS,
    /** A node's apply threads hang in reading their next entries. */
    READ_HANGS,
    /** They hang inside their machines. */
    APPLY_HANGS,
    /** Each force takes 2 s. */
    DISK_SLOW,
    /** A node's disk is under its reserve. */
    DISK_SHORT,
    /** The event bus loses messages between nodes. */
    BUS_LOSS,
    /** The event bus brings messages between nodes twice. */
    BUS_REPEAT,
    /** A client's connection breaks. */
    DROP_CLIENT,
    /**
     * A node's wall clock jumps, or those of a majority do: by seconds, hours or days, forward or back, for a while or
     * for good.
     */
    CLOCK,
    /** Up to half of the groups move to their other shard. This is no fault, but makes the others harder. */
    MOVE_GROUP;

    /** Those that {@code -Dsluice.simulation.faults} names, separated by commas, or all. */
    static Set<SimulatedFault> chosen() {
        String names = System.getProperty("sluice.simulation.faults", "");
        return names.isEmpty()
                ? EnumSet.allOf(SimulatedFault.class)
                : Stream.of(names.split(","))
                        .map(name -> valueOf(name.trim().toUpperCase(Locale.ROOT)))
                        .collect(Collectors.toSet());
    }
}
