package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.RuleGate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one tenant's sessions on one event loop share: the pauses that its rate limits ask for, and the publish bytes
 * that all its producers here may have in flight.
 *
 * <p>Nothing in it can hold back another tenant. <em>Confined to:</em> one event loop.
 */
public final class TenantFlow {
    private static final int REPAY_MS = 20;

    public final TenantGate gate;
    public final TenantFigures figures;
    public final Pace publishPace;
    public final Pace deliverPace;
    public final ReadTurns reads;
    public final OperationPace operations;
    public final CreditBudget windows;
    public final UnackedWaiters unackedWaiters;
    private final Timers timers;
    private final Map<RuleGate, Pace> rulePaces = new LinkedHashMap<>();
    private boolean repaying;

    public TenantFlow(TenantGate gate, TenantFigures figures, CreditBudget windows, Timers timers) {
        this.gate = gate;
        this.figures = figures;
        this.windows = windows;
        this.timers = timers;
        this.unackedWaiters = new UnackedWaiters(timers);
        this.publishPace = new Pace(timers);
        this.deliverPace = new Pace(timers);
        this.reads = new ReadTurns(deliverPace, timers);
        this.operations = new OperationPace(gate, timers);
    }

    /** The limits were changed: checks again whatever they held back. */
    public void limitsChanged() {
        publishPace.reset();
        deliverPace.reset();
        List<Pace> former = List.copyOf(rulePaces.values());
        rulePaces.clear();
        former.forEach(Pace::reset);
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

    Pace paceOf(RuleGate rule) {
        return rulePaces.computeIfAbsent(rule, any -> new Pace(timers));
    }
}
