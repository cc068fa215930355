package io.sluice.queuegroups.machine.group;

import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongAVLTreeSet;
import it.unimi.dsi.fastutil.longs.LongSortedSet;

/** Finds the origins that own a producer, a consumer or a presence, or sent a pull receive: sorted, each once. */
public final class OriginSearch implements QueueSearch<long[]>, QueueWalk.Visitor {
    private final Groups groups;
    private final QueueWalk walk = new QueueWalk();
    private final LongSortedSet origins = new LongAVLTreeSet();

    public OriginSearch(Groups groups) {
        this.groups = groups;
    }

    @Override
    public boolean step() {
        return walk.step(groups, this);
    }

    @Override
    public int group(GroupMachine group) {
        group.producers().forEachOwner(origins::add);
        group.presences().forEachOrigin(origins::add);
        return group.producers().size() + group.presences().size();
    }

    @Override
    public int queue(GroupMachine group, Queue queue) {
        int consumers = 0;
        for (Subscription subscription : queue.subscriptions()) {
            subscription
                    .subscribers()
                    .forEach(subscriber -> origins.add(subscriber.client().origin()));
            consumers += subscription.subscribers().size();
            Pulls pulls = subscription.pulls();
            if (pulls != null) {
                pulls.forEachOrigin(origins::add);
            }
        }
        return consumers;
    }

    @Override
    public long[] found() {
        return origins.toLongArray();
    }
}
