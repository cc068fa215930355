package io.sluice.gateway.link;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.spi.HeapCharge;
import org.jspecify.annotations.Nullable;

/** A {@link HeapCharge} of one tenant, for one use. <em>Confined to:</em> one event loop. */
public final class AccountedHeap implements HeapCharge {
    /** Unacked deliveries change with each message, so the heap account is updated in steps of this size. */
    private static final int UNACKED_STEP_BYTES = 4 * 1024;

    private final Payer payer;
    private final @Nullable HeapCharge whole;
    private long bytes;
    private boolean closed;

    private record Payer(HeapAccount account, long tenantId, HeapUse use) {
        void changed(long fromBytes, long toBytes) {
            account.chargeInSteps(tenantId, use, fromBytes, toBytes, use == HeapUse.UNACKED ? UNACKED_STEP_BYTES : 1);
        }
    }

    public AccountedHeap(HeapAccount account, long tenantId, HeapUse use) {
        this(new Payer(account, tenantId, use), null);
    }

    private AccountedHeap(Payer payer, @Nullable HeapCharge whole) {
        this.payer = payer;
        this.whole = whole;
    }

    @Override
    public HeapCharge part(long partBytes) {
        HeapCharge part = new AccountedHeap(payer, this);
        part.add(partBytes);
        return part;
    }

    @Override
    public @Nullable String refusal(long moreBytes) {
        return payer.account.refusal(payer.tenantId, payer.use, moreBytes);
    }

    @Override
    public @Nullable String overdraftRefusal(long moreBytes, OverdraftPurpose purpose) {
        return payer.account.allowsWithOverdraft(payer.tenantId, payer.use, moreBytes, purpose)
                ? null
                : refusal(moreBytes);
    }

    @Override
    public boolean hasRoomInSessionStates() {
        return payer.account.allows(payer.tenantId, HeapUse.SUBSCRIPTIONS, 0);
    }

    @Override
    public boolean hasRoomFor(long moreBytes) {
        return payer.account.roomBytes(payer.tenantId, payer.use) >= moreBytes;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void add(long moreBytes) {
        if (closed) {
            return;
        }
        bytes += moreBytes;
        if (whole == null) {
            payer.changed(bytes - moreBytes, bytes);
        } else {
            whole.add(moreBytes);
        }
    }

    @Override
    public void set(long newBytes) {
        add(newBytes - bytes);
    }

    @Override
    public void close() {
        add(-bytes);
        closed = true;
    }
}
