package io.sluice.tenantmanager.rest.queues;

import io.sluice.queuegroups.api.PeekedMessages;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/** One attempt to read a page of messages for {@link MessageHandlers}. <em>Confined to:</em> one thread at a time. */
interface PageSource {
    Future<PeekedMessages> read();

    /**
     * Returns the JSON of the page.
     *
     * @param shown some or all of the messages that were read
     */
    JsonObject page(PeekedMessages shown);
}
