package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * The things that a change removes, with a search for the clients that still use them.
 *
 * @param item the name of the removed thing, from {@link ItemNames}; empty if the change concerns several things
 * @param uses searches for the removed things that are in use; its future never fails
 */
public record Removal(String tenant, String item, Function<Requester, Future<List<UseFinding>>> uses) {
    /** Returns the removal for a change that takes nothing from clients, but may drop messages. */
    public static Removal nothing(String tenant) {
        return new Removal(tenant, "", requester -> Future.succeededFuture(List.of()));
    }

    /** Returns the forecast with the uses that a search finds, and with the item name of each consequence. */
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
