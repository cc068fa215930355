package io.sluice.tenantmanager.transfer;

import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import java.io.IOException;

/** Thrown when an export or import cannot continue, for a reason other than its archive or its connection. */
public final class TransferRefused extends IOException {
    private static final long serialVersionUID = 1L;
    private final transient Refused refused;
    private final boolean lacksMemory;

    TransferRefused(Refused refused) {
        this(refused, false);
    }

    private TransferRefused(Refused refused, boolean lacksMemory) {
        super(refused.message());
        this.lacksMemory = lacksMemory;
        this.refused = refused;
    }

    static TransferRefused unavailable(String message) {
        return new TransferRefused(new Refused(ControlResult.Reason.UNAVAILABLE, "", message));
    }

    /** Creates a refusal for a transfer whose memory another transfer is using. The caller may wait and retry. */
    static TransferRefused noMemory(String message) {
        return new TransferRefused(new Refused(ControlResult.Reason.UNAVAILABLE, "", message), true);
    }

    boolean lacksMemory() {
        return lacksMemory;
    }

    public Refused refused() {
        return refused;
    }
}
