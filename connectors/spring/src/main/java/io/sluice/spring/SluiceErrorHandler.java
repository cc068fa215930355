package io.sluice.spring;

import io.sluice.client.Delivery;
import org.jspecify.annotations.Nullable;

/**
 * Decides about a message whose listener threw, or that does not fit the listener's parameters. Several threads may
 * call it at once.
 *
 * @see SluiceListener#errorHandler
 */
@FunctionalInterface
public interface SluiceErrorHandler {
    /**
     * Takes the listener's place. The message is acked when this returns, unless it was nacked or released.
     *
     * @param error the exception as the listener threw it
     * @return the reply, or null for none
     * @throws Exception to let the message fail
     */
    @Nullable
    Object handle(Delivery delivery, Exception error) throws Exception;
}
