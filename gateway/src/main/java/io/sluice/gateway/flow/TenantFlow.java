package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.RuleGate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The flow control that one tenant's sessions on one event loop share: the throttles of its rate limits, and the credit
 * of its producers.
 *
 * <p>Nothing in it can delay another tenant. <em>Confined to:</em> one event loop.
 */
public final class TenantFlow {
    private static final int REPAY_MS = 20;

    public final TenantGate gate;
    public final TenantStats stats;
    public final Throttle publishThrottle;
    public final Throttle deliverThrottle;
    public final ReadScheduler reads;
    public final OperationThrottle operations;
    public final CreditBudget windows;
    /** Deliveries that wait for the quota of unacked messages. */
    public final UnackedWaiters unackedWaiters;
    /** Prefetches that the quota has reduced. They wait separately, so that idle consumers delay no delivery. */
    public final UnackedWaiters prefetchWaiters;

    private final Timers timers;
    private final Map<RuleGate, Throttle> ruleThrottles = new LinkedHashMap<>();
    private boolean repaying;

    public TenantFlow(TenantGate gate, TenantStats stats, CreditBudget windows, Timers timers) {
        this.gate = gate;
        this.stats = stats;
        this.windows = windows;
        this.timers = timers;
        this.unackedWaiters = new UnackedWaiters(timers);
        this.prefetchWaiters = new UnackedWaiters(timers);
        this.publishThrottle = new Throttle(timers);
        this.deliverThrottle = new Throttle(timers);
        this.reads = new ReadScheduler(deliverThrottle, timers);
        this.operations = new OperationThrottle(gate, timers);
    }

    /** Ends all pauses after a change of the limits, so that waiting work is checked again. */
    public void limitsChanged() {
        publishThrottle.reset();
        deliverThrottle.reset();
        List<Throttle> former = List.copyOf(ruleThrottles.values());
        ruleThrottles.clear();
        former.forEach(Throttle::reset);
    }

    /** Repays the tenant's debt from now on, also after its last session here has ended. */
    void repay() {
        if (!repaying && gate.publishDebt().repay()) {
            repaying = true;
            timers.after(REPAY_MS, () -> {
                repaying = false;
                repay();
            });
        }
    }

    Throttle throttleOf(RuleGate rule) {
        return ruleThrottles.computeIfAbsent(rule, any -> new Throttle(timers));
    }
}
