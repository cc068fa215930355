package io.sluice.tenantmanager.service;

import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * What a change takes away.
 *
 * @param item names it as {@link ItemNames} does; empty if the change concerns several things
 * @param uses finds what of it is in use, and never fails
 */
public record Removal(String tenant, String item, Function<Requester, Future<List<Use>>> uses) {
    /** For a change that takes nothing from clients, but may drop messages. */
    static Removal nothing(String tenant) {
        return new Removal(tenant, "", requester -> Future.succeededFuture(List.of()));
    }

    Consequence named(Consequence consequence) {
        return consequence.of(item.isEmpty() ? ItemNames.subjectOf(tenant, consequence) : item);
    }
}
