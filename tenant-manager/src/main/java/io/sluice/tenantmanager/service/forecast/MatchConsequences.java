package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.inspect.Surveys;
import java.util.List;

/**
 * Forecasts what a new <em>match</em> does to the unread messages of an existing subscription. The match consists of
 * its filter on the message key and its selector. Unread messages can be skipped unless the new match provably includes
 * the old one. Safe for any thread.
 */
record MatchConsequences(Surveys surveys) {

    List<ConsequenceQuery> about(TenantRecord before, TenantRecord after) {
        if (!surveys.state().has(FormatFeature.CHANGED_MATCHES)) {
            return List.of();
        }
        return MatchChange.between(before, after).stream()
                .map(change -> new ConsequenceQuery(
                        change.homeGroup(),
                        () -> change.survey(surveys.shards())
                                .map(found -> of(change, found).stream()
                                        .map(each -> each.ofSubscription(change.path()))
                                        .toList())))
                .toList();
    }

    private static List<Consequence> of(MatchChange change, List<MatchSurvey> found) {
        if (found.stream().allMatch(part -> part.named().isEmpty())) {
            return List.of();
        }
        String subject = QueuePart.addressOf(change.parts()) + ": subscription '" + change.name() + "' ";
        long bytes = found.stream().mapToLong(MatchSurvey::copiedBytes).sum();
        String copy = bytes == 0 ? "" : "; up to " + bytes + " bytes count twice as stored until it has read them";
        if (found.stream().allMatch(change::widens)) {
            String kind = found.stream().allMatch(change::isEquivalent) ? "an equivalent" : "a wider";
            return List.of(
                    Consequence.note(subject + "gets " + kind + " filter or selector, and keeps its messages" + copy));
        }
        // An XPATH is evaluated on delivery, and so applies to the unread messages too.
        boolean readsBody = change.after().selector(change.name()).readsBody();
        long atRisk = found.stream()
                .filter(part -> !change.widens(part) && (part.scans() || readsBody))
                .mapToLong(MatchSurvey::unread)
                .sum();
        String backlog = atRisk == 0
                ? "keeps its messages"
                : "skips those of its " + Consequence.plural(atRisk, "unread message") + " that no longer match";
        return List.of(Consequence.loss(
                subject + "gets a filter or selector that is not provably wider, and " + backlog + copy, atRisk));
    }
}
