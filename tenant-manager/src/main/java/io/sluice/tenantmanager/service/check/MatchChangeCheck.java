package io.sluice.tenantmanager.service.check;

import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a change of a subscription's <em>match</em>, which is its filter and selector, if a data shard cannot make
 * the change now or would be blocked by it for too long. Also refuses it together with a change of the queue type,
 * because the forecast of that change assumes the present filters. {@link DeclaredFilterCheck} creates an instance for
 * each request.
 */
final class MatchChangeCheck {
    private final DataShards shards;
    private final Requester requester;

    /**
     * The work that the request causes in each partition, by its address. A changed subscription needs its own copy of
     * the backlog that it shares with others, which is counted in <em>runs</em> of adjacent messages.
     */
    private final Map<String, Long> copiedRuns = new HashMap<>();

    MatchChangeCheck(DataShards shards, Requester requester) {
        this.shards = shards;
        this.requester = requester;
    }

    /** Completes with the first refusal, if there is one. Sends a shard one query at a time. */
    Future<Optional<Refused>> check(List<MatchChange> changes) {
        return Future.future(outcome -> checkNext(changes.iterator(), outcome));
    }

    private void checkNext(Iterator<MatchChange> left, Promise<Optional<Refused>> outcome) {
        if (!left.hasNext()) {
            outcome.complete(Optional.empty());
            return;
        }
        check(left.next()).onSuccess(refused -> {
            if (refused.isPresent()) {
                outcome.complete(refused);
            } else {
                checkNext(left, outcome);
            }
        });
    }

    private Future<Optional<Refused>> check(MatchChange change) {
        return change.survey(shards)
                .map(surveys -> refusal(change, surveys))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(change.homeGroup(), failure)));
    }

    private Optional<Refused> refusal(MatchChange change, List<MatchSurvey> surveys) {
        for (int i = 0; i < surveys.size(); i++) {
            MatchSurvey survey = surveys.get(i);
            long runs = copiedRuns.merge(change.parts().get(i).address(), survey.copiedRuns(), Long::sum);
            String obstacle = obstacle(change, survey, runs);
            if (!obstacle.isEmpty()) {
                return Optional.of(Refused.conflict(
                        "subscriptions",
                        "the filter or selector of subscription '" + change.name() + "' of queue "
                                + QueuePart.addressOf(change.parts()) + " cannot change now, since " + obstacle));
            }
        }
        return Optional.empty();
    }

    /** Returns the cause and the remedy if the subscription cannot change in the surveyed partition, or else "". */
    private static String obstacle(MatchChange change, MatchSurvey survey, long runs) {
        if (change.changesQueueType() && !survey.named().isEmpty()) {
            return "the request also changes the queue type: make the two changes one after the other";
        }
        return runs > SubscriptionSurvey.MAX_RUNS
                ? "it shares too many messages with other subscriptions of its filter: let it catch up, or change"
                        + " fewer subscriptions at a time"
                : survey.obstacle();
    }
}
