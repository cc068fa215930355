package io.sluice.gateway.spi;

import io.sluice.protocol.frame.Held;
import io.sluice.tenantmanager.api.Principal;

/**
 * Why the node holds work of a client back. No timeout of ours counts that time (docs/adr/0247).
 *
 * @param limit see {@link Held}
 * @param scope {@code tenant}, or the scope of a rule
 */
public record Hold(String limit, String scope) {
    /** The longest that a node keeps a request, a reply or the publishes of a client that is gone, for a rate. */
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

    /** A noun phrase for people. */
    public String describe() {
        return switch (limit) {
            case Held.MEMORY -> "the node's memory";
            case Held.FAIRNESS -> "fair queuing among the node's clients";
            default -> "the limit " + limit + " of the " + scope.replace(':', ' ');
        };
    }

    /** Leaves the tenant an event about a client that has not waited for its publishes. @param what as a clause */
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
