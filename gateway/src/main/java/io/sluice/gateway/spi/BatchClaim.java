package io.sluice.gateway.spi;

import io.sluice.tenantmanager.api.PublishDebt;
import org.jspecify.annotations.Nullable;

/** How the batches of one request stand with a {@link BatchPace}. <em>Confined to:</em> the client's event loop. */
public final class BatchClaim {
    /** Set by the adapter. */
    public Urgency urgency = Urgency.NONE;

    /** Whether one of the batches went on credit. The others then follow it. */
    public boolean borrowed;

    /** The debt that the request met when it first needed credit. */
    public PublishDebt.@Nullable Mark met;

    /** What a wait would cost the client. It chooses the bound of the tenant's debt, in ms of its rate. */
    public enum Urgency {
        NONE(10_000),
        /** The client is about to give up, and would lose records by a refusal. */
        OVERDUE(60_000),
        /** The node stops, and takes no further requests. */
        LAST(Long.MAX_VALUE);

        public final long mostDebtMs;

        Urgency(long mostDebtMs) {
            this.mostDebtMs = mostDebtMs;
        }
    }
}
