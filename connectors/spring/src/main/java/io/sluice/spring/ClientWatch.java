package io.sluice.spring;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientState;
import io.sluice.client.SluiceException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the errors of the client and its listeners, and keeps its state for the health check. Safe for any thread. */
final class ClientWatch implements ClientListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClientWatch.class);

    private volatile ClientState state = ClientState.CONNECTED;

    @Override
    public void onStateChange(ClientState next) {
        state = next;
        LOG.info("The client of Sluice is {}", next);
    }

    @Override
    public void onError(Throwable error) {
        if (error instanceof SluiceException) {
            LOG.warn("Sluice: {}", error.getMessage());
        } else {
            LOG.warn("Sluice: {}", error.toString(), error);
        }
    }

    ClientState state() {
        return state;
    }
}
