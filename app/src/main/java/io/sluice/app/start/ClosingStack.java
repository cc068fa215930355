package io.sluice.app.start;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was opened, closed in reverse order; one that fails doesn't keep the others open. Confined to one thread at a
 * time.
 */
public final class ClosingStack {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingStack.class);

    private final Deque<Part> parts = new ArrayDeque<>();

    private record Part(String name, AutoCloseable closeable) {}

    public <T extends AutoCloseable> T add(String name, T part) {
        LOG.debug("{} up", name);
        parts.push(new Part(name, part));
        return part;
    }

    /** Moves a part to the top of the stack. */
    public void closeFirst(String name) {
        Part part = parts.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        parts.remove(part);
        parts.push(part);
    }

    /** Whether all closed without a failure; failures are logged. */
    public boolean closeAll() {
        boolean clean = true;
        while (!parts.isEmpty()) {
            Part part = parts.pop();
            try {
                LOG.debug("closing {}", part.name());
                part.closeable().close();
            } catch (Exception e) {
                clean = false;
                LOG.error(
                        "{} did not close cleanly; the node continues to stop. If this recurs, report it"
                                + " with this log",
                        part.name(),
                        e);
            }
        }
        return clean;
    }
}
