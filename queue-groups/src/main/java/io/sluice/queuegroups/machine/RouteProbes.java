package io.sluice.queuegroups.machine;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.Routing;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.exchange.RouteSearch;
import io.sluice.queuegroups.machine.exchange.RoutingRefusal;
import io.sluice.queuegroups.machine.group.GroupMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds the queues that a {@link RouteProbe} would reach, with the search that routes real messages. The leader calls
 * it to respond to that query. Changes no state.
 */
public final class RouteProbes {
    private RouteProbes() {}

    public static RouteProbe.Result run(ShardMachine machine, RouteProbe probe) {
        GroupMachine group = machine.mutableGroups().find(probe.groupId());
        if (group == null) {
            return RouteProbe.Result.refused("the queue group is being created or moved: try again", 0);
        }
        RouteSearch search =
                RouteSearch.probe(group.queues().exchanges(), Routing.to(probe.exchange()), probe.message());
        RoutingRefusal refusal = search.refusal();
        if (refusal != null) {
            return RouteProbe.Result.refused(refusal.message(), search.visitCount());
        }
        List<String> queues = new ArrayList<>();
        List<String> delayedBy = new ArrayList<>();
        for (long id : search.queueIds()) {
            QueueDefinition queue =
                    Objects.requireNonNull(group.queues().find(id)).definition();
            String alias = queue.options().get(QueueOption.ALIAS);
            if (queue.isDelayQueue()) {
                delayedBy.add(DelayHeader.exchangeOf(queue.name()));
            } else {
                queues.add(alias.isEmpty() ? queue.name() : alias);
            }
        }
        return new RouteProbe.Result(queues, delayedBy, "", search.visitCount());
    }
}
