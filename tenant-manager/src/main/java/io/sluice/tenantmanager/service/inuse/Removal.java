package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * A search, not yet started, for the clients that a change would harm: those that use a queue, route or API key that it
 * removes or restricts. {@code ChangeRequests} runs it for a dry run or a request with {@code --safe}.
 *
 * @param item the name by which {@code --allow} permits the change, from {@link ItemNames}; empty if the change
 *     concerns several items
 * @param uses runs the search; its future never fails
 */
public record Removal(String tenant, String item, Function<Requester, Future<List<UseFinding>>> uses) {
    /** Returns the removal for a change that takes nothing from clients, but may drop messages. */
    public static Removal nothing(String tenant) {
        return new Removal(tenant, "", requester -> Future.succeededFuture(List.of()));
    }

    /** Runs the search, and returns the forecast with its findings. Also gives each consequence its item name. */
    public Future<Forecast> addTo(Forecast forecast, Requester requester) {
        List<Consequence> named =
                forecast.consequences().stream().map(this::named).toList();
        return uses.apply(requester).map(found -> new Forecast(forecast.result(), named, found));
    }

    private Consequence named(Consequence consequence) {
        if (!consequence.subscriptionPath().isEmpty()) {
            return consequence.withItem(ItemNames.subscription(tenant, consequence.subscriptionPath()));
        }
        return consequence.withItem(item.isEmpty() ? ItemNames.subjectOf(tenant, consequence.what()) : item);
    }
}
