package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.UsagePage;
import java.util.List;

/** A request to a shard's leader that is answered by a reply instead of events. Immutable. */
public sealed interface ShardAsk {
    /** Log the command; the reply means that it was applied, and is how many messages went from queue to queue. */
    record Define(ShardCommand command) implements ShardAsk {}

    /** The reply is the {@link io.sluice.queuegroups.api.QueueReports} of these queues. */
    record Stats(List<QueueId> queues) implements ShardAsk {}

    /** The reply is the {@link io.sluice.queuegroups.api.PeekedMessages}. */
    record Look(Peek peek) implements ShardAsk {}

    /**
     * The reply is the {@link io.sluice.queuegroups.api.SubscriptionList} of a topic.
     *
     * @param after name of the last one that was seen, empty to begin
     */
    record Subscriptions(long groupId, long queueId, String after, int most) implements ShardAsk {}

    /** Any replica answers: the reply is the newest machine version that its release supports, as an Integer. */
    record Versions() implements ShardAsk {}

    /**
     * Move a group away, or go on with it; the reply is a {@link io.sluice.queuegroups.api.MoveProgress}, within about
     * a second.
     */
    record Move(MoveOrder order) implements ShardAsk {}

    /** The reply is the {@link io.sluice.queuegroups.api.MoveStatus} of a move here. */
    record MoveState(long groupId, long moveId) implements ShardAsk {}

    /** The reply is a {@link QueueSurvey}. */
    record Surveying(QueueSurvey.Query query) implements ShardAsk {}

    /** The reply is the {@link OutboxLoads}. */
    record OfOutboxes(OutboxLoads.Query query) implements ShardAsk {}

    /** The reply is an {@link ExpiryPage}. */
    record Overdue(ExpiryPage.Query query) implements ShardAsk {}

    /** The reply is a {@link ConsumerGroupPage}. */
    record OfConsumerGroups(ConsumerGroupPage.Query query) implements ShardAsk {}

    /** The reply is a {@link LocalsPage}. */
    record Locals(LocalsPage.Query query) implements ShardAsk {}

    /** The reply is a {@link RouteProbe.Result}. */
    record OfRoute(RouteProbe probe) implements ShardAsk {}

    /** The reply is that {@link RoutingPage}. */
    record Routings(RoutingPage.Wanted wanted) implements ShardAsk {}

    /** The reply is a {@link RoutingPage}. */
    record OfPolicies(PolicyQuery query) implements ShardAsk {}

    /** The reply is an {@link io.sluice.queuegroups.api.ExportPart}. */
    record Exporting(ExportAsk step) implements ShardAsk {}

    /** The reply is a {@link UsagePage}. */
    record Used(UsagePage.Query query) implements ShardAsk {}

    /** The reply is a {@link io.sluice.queuegroups.api.StreamPage}. */
    record OfStreams(StreamRead read) implements ShardAsk {}
}
