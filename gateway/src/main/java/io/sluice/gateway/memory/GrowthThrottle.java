package io.sluice.gateway.memory;

/** Shares the time of an event loop among the tenants whose messages grow. <em>Confined to:</em> that loop. */
public interface GrowthThrottle {
    /** A throttle that counts nothing and admits everything. */
    GrowthThrottle NONE = new GrowthThrottle() {
        @Override
        public boolean admits(long tenantId) {
            return true;
        }

        @Override
        public void grows(long tenantId, long bytes) {}

        @Override
        public void continueLater(long tenantId, Runnable task) {
            throw new IllegalStateException("nothing waits where all is admitted");
        }
    };

    /** Whether another message of the tenant may grow in this turn. */
    boolean admits(long tenantId);

    /** Records that this many bytes are about to be created. */
    void grows(long tenantId, long bytes);

    /** Runs the task in a later turn. Call it after {@link #admits} has returned false. */
    void continueLater(long tenantId, Runnable task);
}
