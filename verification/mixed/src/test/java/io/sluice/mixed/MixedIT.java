package io.sluice.mixed;

import static org.assertj.core.api.Assertions.fail;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.table.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mixes all protocols, routes and restarts on real nodes. {@code docs/internals/mixed-test.md} has its rules. */
final class MixedIT {
    private static final Logger LOG = LoggerFactory.getLogger(MixedIT.class);
    private static final int OPERATION_COUNT = 150;

    private final long firstSeed = Long.getLong("sluice.test.seed", 1);
    private final @Nullable Long chosenCount = Long.getLong("sluice.test.seeds");
    private final @Nullable Long chosenSeconds = Long.getLong("sluice.mixed.seconds");
    private final Table table = new Table();

    static IntStream nodeCounts() {
        Integer only = Integer.getInteger("sluice.mixed.nodes");
        return only == null ? IntStream.of(1, 3) : IntStream.of(only);
    }

    @ParameterizedTest(name = "{0} nodes")
    @MethodSource("nodeCounts")
    void noMixOfOperationsBreaksARule(int nodeCount, @TempDir Path folder) throws IOException {

        String replay = System.getProperty("sluice.mixed.replay");
        List<String> reports = new ArrayList<>();
        try (Runner runner = new Runner(table, nodeCount, folder)) {
            BooleanSupplier inTime = during(seconds());
            long seedCount = seedCount(nodeCount);
            if (replay != null) {
                List<Operation> operations = Files.readAllLines(Path.of(replay)).stream()
                        .map(Operation::parse)
                        .toList();
                judge(runner, replay, operations, () -> true).ifPresent(reports::add);
            }
            boolean keepGoing = Boolean.getBoolean("sluice.mixed.keepGoing");
            for (long i = 0;
                    replay == null && i < seedCount && inTime.getAsBoolean() && (keepGoing || reports.isEmpty());
                    i++) {
                // One node and three get different seeds, unless the caller has chosen the nodes.
                long seed = firstSeed
                        + i
                        + (nodeCount > 1 && Integer.getInteger("sluice.mixed.nodes") == null ? 50_000 : 0);
                String name = "-Dsluice.test.seed=%d -Dsluice.test.seeds=1 -Dsluice.mixed.nodes=%d"
                        .formatted(seed, nodeCount);
                judge(runner, name, table.draw(seed, OPERATION_COUNT), inTime).ifPresent(reports::add);
            }
            LOG.info(
                    "done, refused, unknown: {}",
                    runner.outcomeCounts().entrySet().stream()
                            .map(counts -> counts.getKey() + " " + Arrays.toString(counts.getValue()))
                            .toList());
        }
        if (!reports.isEmpty()) {
            fail(String.join("\n\n", reports));
        }
    }

    private long seconds() {
        return Objects.requireNonNullElse(chosenSeconds, chosenCount == null ? 45L : Long.MAX_VALUE);
    }

    /** Unless a time is chosen, a fast machine runs no other seeds than a slow one could. */
    private long seedCount(int nodeCount) {
        long usual = nodeCount == 1 ? 5 : 1;
        return Objects.requireNonNullElse(chosenCount, chosenSeconds == null ? usual : Long.MAX_VALUE);
    }

    /** Returns the report of a failure. */
    private static Optional<String> judge(
            Runner runner, String name, List<Operation> operations, BooleanSupplier inTime) throws IOException {
        LOG.info("running {}", name);
        Runner.Failure failure = runner.run(operations, inTime).orElse(null);
        if (failure == null) {
            return Optional.empty();
        }
        Finding finding = failure.finding();
        WaitingFaults waiting = WaitingFaults.listed();
        Optional<String> known = waiting.describe(finding);
        if (known.isPresent()) {
            LOG.warn("{} ends at a known fault: {}", name, known.get());
            return Optional.empty();
        }
        Predicate<Runner.Failure> isNew =
                again -> waiting.describe(again.finding()).isEmpty();
        if (!finding.certain()
                && runner.run(failure.operations(), () -> true).filter(isNew).isEmpty()) {
            LOG.warn("{} ends at a suspicion that its replay does not confirm: {}", name, finding.getMessage());
            return Optional.empty();
        }
        BooleanSupplier shrinking = during(Long.getLong("sluice.mixed.shrinkSeconds", 30));
        Runner.Failure shortest = Shrinker.shrink(
                failure, shorter -> runner.run(shorter, shrinking).filter(isNew), shrinking);
        String report = "%s%nafter %d operations: %s%nshortened to %d: %s%n%s"
                .formatted(
                        name,
                        failure.operations().size(),
                        finding.getMessage(),
                        shortest.operations().size(),
                        shortest.equals(failure)
                                ? "the same"
                                : shortest.finding().getMessage(),
                        shortest.operations().stream().map(Operation::toString).collect(Collectors.joining("\n")));
        LOG.warn("FINDING {}", report);
        return Optional.of(report);
    }

    private static BooleanSupplier during(long seconds) {
        long startNs = System.nanoTime();
        return () -> System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds);
    }
}
