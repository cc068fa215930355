package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.machine.group.ConsumerGroupPages;
import io.sluice.queuegroups.machine.group.GroupMachine;

/** Answers a {@link ConsumerGroupPage.Query}. Changes nothing. */
public final class ConsumerGroupQueries {
    private ConsumerGroupQueries() {}

    public static ConsumerGroupPage answer(ShardMachine machine, ConsumerGroupPage.Query query) {
        GroupMachine group = machine.groups().find(query.groupId());
        return group == null ? ConsumerGroupPage.EMPTY : ConsumerGroupPages.of(group, query);
    }
}
