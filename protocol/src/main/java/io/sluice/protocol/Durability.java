package io.sluice.protocol;

import java.util.Locale;

/** Where a message is once it is confirmed. The ordinal stands for it on the wire. */
public enum Durability {
    /** The server did not say: its cluster is below format version 3, or it named a newer value. */
    UNKNOWN,
    /** In the memory of one node. It is lost when the leader of the group's shard changes. */
    MEMORY,
    /** Forced to the disk of the only node that holds the group. */
    DISK,
    /** Forced to the disks of a majority of the nodes that hold the group. */
    MAJORITY;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Durability ofWire(int wire) {
        return wire < values().length ? values()[wire] : UNKNOWN;
    }
}
