package io.sluice.engines;

import java.io.Closeable;
import java.util.List;

/** An engine in its exactly-once mode. For each line "WORD ROUND", it writes "WORD ROUND COUNT" to the output. */
interface OnceEngine extends Closeable {
    String OUTPUT = "counts";

    /** Starts a worker's process with that name. The first has the number 1. */
    void startWorker(String name, int number) throws Exception;

    /** Adds lines to the input. Called on a thread of its own. */
    void feed(List<String> lines) throws Exception;

    /** Returns whether the engine has committed its position at the end of the input. */
    boolean hasCommitted() throws Exception;
}
