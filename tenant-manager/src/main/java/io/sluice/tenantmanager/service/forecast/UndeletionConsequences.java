package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.vertx.core.Future;
import java.util.List;

/**
 * Forecasts the messages that a soft-deleted queue, group or subscription would lose when it is undeleted, because a
 * time to live or a length limit then applies to them. Safe for any thread.
 */
record UndeletionConsequences(Surveys surveys) {

    /**
     * Returns the queries for an undeletion, and none for other commands.
     *
     * @param after the tenant as the command leaves it
     */
    List<ConsequenceQuery> about(ControlCommand command, TenantRecord after) {
        if (command instanceof SoftDeleteCommand.UndeleteSubscription to) {
            return after.parts(to.group(), to.queue()).stream()
                    .map(part -> new ConsequenceQuery(part.group(), () -> ofSubscription(part, to)))
                    .toList();
        }
        return command instanceof SoftDeleteCommand.UndeleteItem to ? aboutItem(to, after) : List.of();
    }

    private List<ConsequenceQuery> aboutItem(SoftDeleteCommand.UndeleteItem to, TenantRecord after) {
        DeletedItem item = surveys.state().offboarding().items().of(after.id()).get(to.id());
        if (item == null) {
            return List.of();
        } else if (item.isGroup()) {
            return after.withSiblings(to.group()).stream()
                    .map(group -> new ConsequenceQuery(
                            group,
                            () -> surveys.afterUndelete(group, after)
                                    .map(found -> OptionConsequences.excess(group, found))))
                    .toList();
        }
        List<QueuePart> parts = after.parts(to.group(), to.queue());
        if (to.merges(item.queue()) && surveys.state().has(FormatFeature.QUEUE_MERGES)) {
            return new MergeConsequences(surveys, parts, item.queue(), /* begins= */ true).all();
        }
        return parts.stream()
                .map(part -> new ConsequenceQuery(
                        part.group(),
                        () -> surveys.afterUndelete(part, item.queue())
                                .map(found -> OptionConsequences.excess(part.group(), found))))
                .toList();
    }

    private Future<List<Consequence>> ofSubscription(QueuePart part, SoftDeleteCommand.UndeleteSubscription to) {
        return surveys.subscription(List.of(part), to.subscription(), to.id()).map(found -> {
            long count = found.get(0).messages();
            String subject = part.address() + ": subscription '" + to.subscription() + "' ";
            String messages = Consequence.plural(count, "message");
            if (count == 0) {
                return List.of();
            }
            return List.of(
                    part.queue().form() == GroupForm.STREAM
                                    && QueueSurvey.subscriptionTtlMs(
                                                    part.queue().options())
                                            == 0
                            ? Consequence.note(
                                    subject + "has missed " + messages + " that the stream no longer retains")
                            : Consequence.loss(
                                    subject + "loses up to " + messages
                                            + " to the time to live or the limits of its topic; raise those first",
                                    count));
        });
    }
}
