package io.sluice.benchmark.queuetypes;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What topics and fair turns cost on one node. */
@Command(
        name = "forms",
        description = "Measure topics and fair queuing with messages of 256 B, and print one table for each scenario.")
public final class FormsBench implements Callable<Integer> {
    @Parameters(paramLabel = "SCENARIO", description = "any of ${COMPLETION-CANDIDATES} (default: all)")
    private List<Kind> chosen = List.of(Kind.values());

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--kafka",
            paramLabel = "FOLDER",
            description = "also replay from Kafka; ./mvnw -f verification/benchmark/peers/kafka.xml creates"
                    + " target/kafka")
    private @Nullable Path kafka;

    enum Kind {
        FAN_OUT,
        FAN_OUT_SINGLY,
        WIDE_FAN_OUT,
        IDLE_SUBSCRIPTIONS,
        SELECTORS,
        STATE,
        LARGE_STATE,
        REPLAY,
        REPLAY_SINGLY,
        MODES,
        CHANGE_OF_FORM,
        FAIR_TURNS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Override
    public Integer call() throws Exception {
        for (Kind kind : chosen) {
            Measurement measurement = switch (kind) {
                case FAN_OUT -> new FanOut(10, false);
                case FAN_OUT_SINGLY -> new FanOut(10, true);
                case WIDE_FAN_OUT -> new FanOut(10_000, false);
                case IDLE_SUBSCRIPTIONS -> new IdleSubscriptions();
                case REPLAY -> new StreamReplay(1_000_000, false, kafka);
                case REPLAY_SINGLY -> new StreamReplay(200_000, true, kafka);
                case MODES -> new ModeReplay();
                case STATE -> new StateUpdates(100);
                case LARGE_STATE -> new StateUpdates(200_000);
                case CHANGE_OF_FORM -> new FormChangePause();
                case SELECTORS -> new SelectorRouting();
                case FAIR_TURNS -> new FairTurns();
            };
            Medians medians = new Medians(kind.toString());
            measurement.run(options, warmup, medians);
            Report.print(medians, "./sluice bench forms " + kind);
        }
        return 0;
    }
}
