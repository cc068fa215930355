package io.sluice.gateway.json;

import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.Refusal;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A client of the JSON protocol, on a WebSocket or in one HTTP request. */
interface JsonClient extends ClientLink, BufferedPublishers.Callbacks {
    void answer(JsonObject json, boolean hasMessages);

    /**
     * Sends the response to a request when its outcome is known.
     *
     * @param id the client's id of the request
     * @param form converts a successful result into the response
     */
    default <T> void answer(@Nullable Object id, Future<T> outcome, Function<T, JsonObject> form) {
        outcome.onComplete(result -> answer(form.apply(result), false), cause -> refused(id, (Refusal) cause));
    }
}
