package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Held;
import io.sluice.tenantmanager.api.Principal;

/**
 * A reason for which the node delays a client's work: a rate limit, a shortage of memory, or fair queuing. The
 * gateway's timeouts for the client do not count that time (docs/adr/0247).
 *
 * @param limit the name of the limit; see {@link Held}
 * @param scope {@code tenant}, or the scope of a limit rule
 */
public record Hold(String limit, String scope) {
    /**
     * The longest time for which a rate limit may delay a request, a reply, or the publishes of a disconnected client.
     */
    public static final int MAX_MS = 600_000;

    public static Hold ofTenant(String limit) {
        return new Hold(limit, "tenant");
    }

    /** Returns whether the cause is a rate limit. Only the names of rate limits contain a dot. */
    public boolean isRate() {
        return limit.contains(".");
    }

    public boolean concernsDeliveries() {
        return limit.startsWith("deliver");
    }

    /** Returns the reason as a noun phrase, for messages to users. */
    public String describe() {
        return switch (limit) {
            case Held.MEMORY -> "the node's memory";
            case Held.FAIRNESS -> "fair queuing among the node's clients";
            default -> "the limit " + limit + " of the " + scope.replace(':', ' ');
        };
    }

    /**
     * Adds an entry to the tenant's event log about a client that stopped waiting while this hold delayed its
     * publishes.
     *
     * @param what a clause that says what the client did
     */
    public void report(LoopServices services, ClientConnection client, LinkTraits traits, String what) {
        Principal who = client.principal();
        if (who != null) {
            String remedy = isRate() ? "raise that limit" : "publish less at once";
            services.reportTimeout(
                    who.tenant(),
                    traits.protocol() + " client of API key " + who.keyName(),
                    what + " while publishes waited for " + describe() + ": " + remedy
                            + ", or let the client wait longer for its confirms");
        }
    }
}
