package io.sluice.tenantmanager.service.forecast;

import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * A request to the shard of one group that finds consequences of a change. It is sent only when {@code ask} is called.
 *
 * @param ifUnavailable what happens to the change if the shard does not respond
 */
record ConsequenceQuery(GroupRecord group, IfUnavailable ifUnavailable, Supplier<Future<List<Consequence>>> ask) {
    /** The effect on the change if the shard does not respond. */
    enum IfUnavailable {
        /** The change goes ahead, since it hardly ever drops messages. */
        PASS,
        /** The change counts as one that drops messages. */
        WARN,
        /** The change is refused, unless it is forced. */
        REFUSE
    }

    ConsequenceQuery(GroupRecord group, Supplier<Future<List<Consequence>>> ask) {
        this(group, IfUnavailable.WARN, ask);
    }
}
