package io.sluice.app.start;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Whether this node should get traffic, and if not, what is missing. Safe for any thread once made. */
public final class Readiness {
    private final Map<String, BooleanSupplier> conditions = new LinkedHashMap<>();
    private volatile boolean draining;
    private volatile List<String> problems = List.of();
    private volatile String failure = "";

    /** Only before the first {@link #missing}. @param condition quick, never blocks */
    public Readiness require(String what, BooleanSupplier condition) {
        conditions.put(what, condition);
        return this;
    }

    /** As {@link #require}, for a condition that no longer counts once it has held. */
    public Readiness requireOnce(String what, BooleanSupplier condition) {
        AtomicBoolean met = new AtomicBoolean();
        return require(what, () -> {
            if (!met.get() && condition.getAsBoolean()) {
                met.set(true);
            }
            return met.get();
        });
    }

    /** The node is going down: it is never ready again. */
    public void drain() {
        draining = true;
    }

    /** Takes the verdict of the node's health. @param lasting see {@link #failure} */
    public void judged(List<String> unready, String lasting) {
        problems = unready;
        failure = lasting;
    }

    /** Why the node should be restarted; empty if it should not. */
    public String failure() {
        return failure;
    }

    /** Empty when ready. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>(problems);
        if (draining) {
            missing.add("the node is shutting down");
        }
        conditions.forEach((what, condition) -> {
            if (!condition.getAsBoolean()) {
                missing.add(what);
            }
        });
        return missing;
    }
}
