package io.sluice.testsupport.transcripts;

/** Stops a broker between two parts of its scripts, and starts it again with the same data and ports. */
@FunctionalInterface
public interface Restart {
    void run() throws Exception;
}
