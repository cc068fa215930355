package io.sluice.log.api;

/**
 * Is called once when a log cannot continue safely: a write or fsync has failed, damage was found, or the state machine
 * has thrown. The node must then exit.
 */
@FunctionalInterface
public interface FatalLogError {
    void onFatal(String log, Throwable cause);
}
