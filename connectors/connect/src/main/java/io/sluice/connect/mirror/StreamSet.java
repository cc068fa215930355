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
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The streams that a mirror copies in one run. <em>Confined to:</em> the connector's thread. */
final class StreamSet implements AutoCloseable {
    /** The most severe comes last. */
    private static final List<Phase> BY_SEVERITY = List.of(Phase.ACTIVE, Phase.STARTING, Phase.WAITING, Phase.FAILING);

    private final MirrorRun run;
    private final Map<String, StreamTask> tasks = new TreeMap<>();
    private @Nullable RuntimeException scanFailure;

    StreamSet(MirrorRun run) {
        this.run = run;
    }

    /** Starts the streams that match now, and ends those that the source has deleted. A failure stops none. */
    void scan() {
        try {
            Map<String, Integer> wanted = run.mirror().wantedStreams();
            run.budget()
                    .share(wanted.values().stream().mapToInt(Integer::intValue).sum());
            for (String name : List.copyOf(tasks.keySet())) {
                if (!wanted.containsKey(name)) {
                    Objects.requireNonNull(tasks.remove(name)).stop();
                    run.status().warn(deletion(name));
                }
            }
            for (String name : wanted.keySet()) {
                if (!tasks.containsKey(name)) {
                    run.status().withdraw(deletion(name));
                    tasks.put(name, new StreamTask(run, name).start());
                }
            }
            scanFailure = null;
        } catch (SluiceException | ConnectorProblem e) {
            run.status().countFailure();
            scanFailure = e;
        }
    }

    private String deletion(String name) {
        return run.mirror().sourceApi().address(name)
                + " was deleted at the source, and its copy may lack the last messages";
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
        // A further stream does not make a healthy mirror start again.
        if (phase != Phase.STARTING) {
            run.status()
                    .behindSince(states.values().stream()
                            .mapToLong(StreamState::behindSinceMs)
                            .filter(ms -> ms > 0)
                            .min()
                            .orElse(0));
            run.status().enter(phase, reason);
        }
    }

    @Override
    public void close() {
        tasks.values().forEach(StreamTask::stop);
    }
}
