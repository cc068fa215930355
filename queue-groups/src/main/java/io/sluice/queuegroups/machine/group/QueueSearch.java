package io.sluice.queuegroups.machine.group;

/** A question about all queues of a shard, answered in short steps between entries. It changes nothing. */
public interface QueueSearch<T> {
    /** Needs the machine. @return whether more steps are needed */
    boolean step();

    /** What the steps found. Does not need the machine. */
    T found();
}
