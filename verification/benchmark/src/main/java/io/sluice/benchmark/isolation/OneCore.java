package io.sluice.benchmark.isolation;

import java.io.IOException;
import java.util.List;

/**
 * Holds a process to one core's worth of time, where that needs no privileges: {@code taskset} of Linux, which ties it
 * to one core. With {@code setsid} Linux schedules all its threads as one group. Otherwise a thread of a node that
 * wakes up on this core waits behind a hundred threads of attackers.
 *
 * @param prefix words before the command
 * @param nodePrefix words before the command of each node: it is a group too, as in a terminal of its own. Otherwise
 *     all nodes and the victim together would get as much time as the attackers
 * @param told for the reader of the results
 */
record OneCore(List<String> prefix, List<String> nodePrefix, String told) {
    static OneCore find() throws InterruptedException {
        int last = Runtime.getRuntime().availableProcessors() - 1;
        List<String> prefix = List.of("setsid", "taskset", "-c", String.valueOf(last));
        try {
            Process tried = new ProcessBuilder("setsid", "taskset", "-c", String.valueOf(last), "true")
                    .redirectErrorStream(true)
                    .start();
            if (tried.waitFor() == 0) {
                return new OneCore(prefix, List.of("setsid"), "all attackers together are tied to one core (taskset)");
            }
        } catch (IOException missing) {
            return new OneCore(List.of(), List.of(), "the attackers use all cores: setsid is missing");
        }
        return new OneCore(List.of(), List.of(), "the attackers use all cores: taskset is refused");
    }
}
