package io.sluice.benchmark.heap;

import io.sluice.benchmark.heap.GrowingTenant.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Has tenants grow every kind until it is refused, and counts what they got. Safe for any thread. */
final class Growth {
    /** How the protocols say that a limit is reached. Anything else, such as a timeout, is a failure. */
    private static final Pattern REFUSAL = Pattern.compile(
            "QUOTA_EXCEEDED|THROTTLED|resource-limit-exceeded|holds too much|SUBSCRIBE was refused: 2002");

    private final Deque<Turn> turns = new ArrayDeque<>();
    private final boolean sideBySide;
    private final Map<Kind, Long> made = new HashMap<>();
    private final Map<String, Integer> endings = new TreeMap<>();
    private int refusedCount;
    private boolean failed;

    /** @param kinds not refused so far */
    private record Turn(GrowingTenant tenant, List<Kind> kinds) {}

    /** @param sideBySide whether a tenant lets all others have a turn after each step of its kinds */
    Growth(List<GrowingTenant> tenants, boolean sideBySide) {
        this.sideBySide = sideBySide;
        tenants.forEach(tenant -> turns.add(new Turn(tenant, new ArrayList<>(GrowingTenant.KINDS))));
    }

    /** Takes turns until none is left, or a step has failed. */
    void work() {
        for (Turn turn = next(null); turn != null; turn = next(turn)) {
            GrowingTenant tenant = turn.tenant;
            turn.kinds.removeIf(kind -> !step(tenant, kind));
        }
    }

    private synchronized @Nullable Turn next(@Nullable Turn last) {
        if (failed) {
            return null;
        }
        if (last != null && !last.kinds.isEmpty()) {
            if (!sideBySide) {
                return last;
            }
            turns.add(last);
        }
        return turns.poll();
    }

    private boolean step(GrowingTenant tenant, Kind kind) {
        try {
            kind.step().make(tenant, kind.count());
        } catch (Exception e) {
            ended(kind, reason(e));
            return false;
        }
        synchronized (this) {
            made.merge(kind, (long) kind.count(), Long::sum);
        }
        return true;
    }

    private static String reason(Throwable failure) {
        if (failure.getCause() != null) {
            return reason(failure.getCause());
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    private synchronized void ended(Kind kind, String reason) {
        boolean refused = REFUSAL.matcher(reason).find();
        refusedCount += refused ? 1 : 0;
        failed |= !refused;
        // Without figures and remedy, equal reasons are one line.
        String brief = reason.replaceAll("\\d\\w*", "N").replaceFirst(";[^;]*$", "");
        endings.merge(kind.title() + (refused ? ": " + brief : " FAILED: " + reason), 1, Integer::sum);
    }

    synchronized int refusedCount() {
        return refusedCount;
    }

    /** A table of the kinds, then the reasons that ended their growth. */
    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("| kind | created, at least |", "|---|---|"));
        for (Kind kind : GrowingTenant.KINDS) {
            lines.add(String.format(Locale.ROOT, "| %s | %,d |", kind.title(), made.getOrDefault(kind, 0L)));
        }
        lines.add("");
        endings.forEach((reason, count) -> lines.add("- " + count + " x " + reason));
        return lines;
    }
}
