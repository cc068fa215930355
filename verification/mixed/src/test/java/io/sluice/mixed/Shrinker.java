package io.sluice.mixed;

import io.sluice.mixed.run.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Shortens a failing list of operations by replaying it without parts of it. */
final class Shrinker {
    private Shrinker() {}

    interface Replay {
        Optional<Runner.Failure> of(List<Operation> operations) throws IOException;
    }

    /** Returns the shortest list that it found to break the same rule while it could go on. */
    static Runner.Failure shrink(Runner.Failure failure, Replay replay, BooleanSupplier goesOn) throws IOException {
        Runner.Failure best = failure;
        List<Operation> all = failure.operations();
        if (!all.isEmpty()) {
            // Most faults need one tenant, its keys, and the last few operations.
            int tenant = all.get(all.size() - 1).tenant();
            List<Operation> own = all.stream()
                    .filter(operation -> operation.tenant() == tenant)
                    .toList();
            for (int tail = 12; best.equals(failure) && tail < 4 * own.size() && goesOn.getAsBoolean(); tail *= 4) {
                best = attempt(
                        best,
                        without(own, Math.min(5, own.size()), Math.max(Math.min(5, own.size()), own.size() - tail)),
                        replay);
            }
        }
        for (int size = Math.max(1, best.operations().size() / 4); size > 0; size /= 2) {
            for (int end = best.operations().size() - 1; end > 0 && goesOn.getAsBoolean(); end -= size) {
                end = Math.min(end, best.operations().size());
                best = attempt(best, without(best.operations(), Math.max(0, end - size), end), replay);
            }
        }
        return best;
    }

    private static Runner.Failure attempt(Runner.Failure best, List<Operation> shorter, Replay replay)
            throws IOException {
        return replay.of(shorter)
                .filter(again -> again.finding().rule() == best.finding().rule())
                .orElse(best);
    }

    private static List<Operation> without(List<Operation> operations, int from, int to) {
        List<Operation> rest = new ArrayList<>(operations);
        rest.subList(from, to).clear();
        return rest;
    }
}
