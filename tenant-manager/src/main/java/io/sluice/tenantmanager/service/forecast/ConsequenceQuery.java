package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * A query, not yet sent, that finds the effects of a planned change on the messages of one queue group.
 * {@link Consequences} sends it to the group's data shard by calling {@code ask}.
 *
 * @param ifUnavailable what happens to the change if the shard does not respond
 */
record ConsequenceQuery(GroupRecord group, IfUnavailable ifUnavailable, Supplier<Future<List<Consequence>>> ask) {
    /** The effect on the change if the shard does not respond. */
    enum IfUnavailable {
        /** The change goes ahead, since it hardly ever drops messages. */
        PASS,
        /** The forecast reports an uncounted loss, for which {@code --keep-messages} and {@code --safe} refuse. */
        WARN,
        /** The change is refused, unless it is forced. */
        REFUSE
    }

    ConsequenceQuery(GroupRecord group, Supplier<Future<List<Consequence>>> ask) {
        this(group, IfUnavailable.WARN, ask);
    }
}
