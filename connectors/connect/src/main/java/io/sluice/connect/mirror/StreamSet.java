package io.sluice.connect.mirror;

import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorRunner;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.ConnectorStatus.StreamState;
import io.sluice.connect.settings.ConnectorProblem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The streams that a mirror copies in one run. <em>Confined to:</em> the connector's thread. */
final class StreamSet implements AutoCloseable {
    /** The most severe comes last. */
    private static final List<Phase> BY_SEVERITY = List.of(Phase.ACTIVE, Phase.STARTING, Phase.WAITING, Phase.FAILING);

    private final MirrorRun run;
    private final Map<String, StreamTask> tasks = new TreeMap<>();
    private @Nullable RuntimeException scanFailure;

    /** The lag that earlier runs have left, until a scan has handed it to all streams. Then it is 0. */
    private long inheritedSinceMs;

    private boolean hasSeenCopies;

    StreamSet(MirrorRun run) {
        this.run = run;
        this.inheritedSinceMs = run.status().behindSinceMs();
    }

    /**
     * Starts the streams that match now, and ends those that the source has deleted. After a failure, the streams of
     * the last successful scan run, even if that was in an earlier run.
     */
    void scan() {
        KnownStreams known = run.mirror().known();
        try {
            known.noteSources(run.status(), run.mirror().wantedStreams());
            runOnly(known.partitionCounts());
            inheritedSinceMs = 0;
            if (!hasSeenCopies) {
                Set<String> copies = run.mirror().targetApi().streams().keySet();
                known.noteCopies(
                        run.status(),
                        copies.stream().filter(run.settings()::matches).toList());
                hasSeenCopies = true;
            }
            scanFailure = null;
        } catch (SluiceException | ConnectorProblem e) {
            run.status().countFailure();
            scanFailure = e;
            runOnly(known.partitionCounts());
        }
    }

    private void runOnly(Map<String, Integer> wanted) {
        run.budget().share(wanted.values().stream().mapToInt(Integer::intValue).sum());
        for (String name : List.copyOf(tasks.keySet())) {
            if (!wanted.containsKey(name)) {
                Objects.requireNonNull(tasks.remove(name)).stop();
            }
        }
        for (String name : wanted.keySet()) {
            tasks.computeIfAbsent(name, absent -> new StreamTask(run, absent, inheritedSinceMs).start());
        }
    }

    /** Gives the mirror the state of its worst stream, and the lag of its slowest. */
    void report() {
        Map<String, StreamState> states = new LinkedHashMap<>();
        tasks.forEach((name, task) -> states.put(run.mirror().sourceApi().address(name), task.state()));
        Phase phase = scanFailure == null ? Phase.ACTIVE : ConnectorRunner.phaseAfter(scanFailure);
        String reason = scanFailure == null ? "" : run.mirror().describe(scanFailure);
        for (Map.Entry<String, StreamState> each : states.entrySet()) {
            if (BY_SEVERITY.indexOf(each.getValue().phase()) > BY_SEVERITY.indexOf(phase)) {
                phase = each.getValue().phase();
                reason = each.getKey() + ": " + each.getValue().reason();
            }
        }
        run.status().streams(states);
        run.status()
                .behindSince(LongStream.concat(
                                LongStream.of(inheritedSinceMs),
                                states.values().stream().mapToLong(StreamState::behindSinceMs))
                        .filter(ms -> ms > 0)
                        .min()
                        .orElse(0));
        // A further stream does not make a healthy mirror start again.
        if (phase != Phase.STARTING) {
            run.status().enter(phase, reason);
        }
    }

    @Override
    public void close() {
        tasks.values().forEach(StreamTask::stop);
    }
}
