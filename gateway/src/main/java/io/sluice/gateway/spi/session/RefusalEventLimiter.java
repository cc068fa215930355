package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.Timers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps refused clients from flooding a tenant's event log, where they would displace its other events. Within a
 * minute, only the first {@link #MAX_TEXTS} distinct texts of each cause get an event of their own. The caller counts
 * further ones in one common event. <em>Confined to:</em> one event loop.
 */
public final class RefusalEventLimiter {
    public static final int MAX_TEXTS = 5;
    private static final int PERIOD_MS = 60_000;
    private static final int MAX_CHARS = 300;
    private static final Pattern CONTROLS = Pattern.compile("\\p{Cc}");

    private final Timers timers;
    private final Map<Object, Set<String>> texts = new HashMap<>();

    public RefusalEventLimiter(Timers timers) {
        this.timers = timers;
    }

    /** Returns whether the text may have an event of its own. */
    public boolean admits(Object cause, String text) {
        if (texts.isEmpty()) {
            timers.after(PERIOD_MS, texts::clear);
        }
        Set<String> known = texts.computeIfAbsent(cause, any -> new HashSet<>());
        if (known.size() < MAX_TEXTS) {
            known.add(text);
        }
        return known.contains(text);
    }

    /** Shortens a text that a client chose, and replaces its control characters, so that it is safe to log. */
    public static String printable(String text) {
        return CONTROLS.matcher(text.substring(0, Math.min(text.length(), MAX_CHARS)))
                .replaceAll(" ");
    }
}
