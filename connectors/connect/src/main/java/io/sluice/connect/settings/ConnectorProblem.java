package io.sluice.connect.settings;

/** A mistake in settings or data that a person must correct. The message names cause and remedy. */
public final class ConnectorProblem extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ConnectorProblem(String message) {
        super(message);
    }
}
