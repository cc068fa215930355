package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.machine.subscription.Pulls;

/** Shows parts of a machine's state to the tests of other packages. */
public final class MachineProbe {
    private MachineProbe() {}

    /** Returns the pull receives of a work queue. */
    public static Pulls pulls(ShardMachine machine, long groupId, long queueId) {
        return machine.mutableGroups()
                .find(groupId)
                .queues()
                .find(queueId)
                .subscriptions()
                .iterator()
                .next()
                .pulls();
    }
}
