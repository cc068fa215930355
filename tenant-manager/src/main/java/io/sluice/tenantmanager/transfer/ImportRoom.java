package io.sluice.tenantmanager.transfer;

import io.sluice.tenantmanager.control.command.ControlResult;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The heap that one import may take. At its peak, a node holds the decoded state and two copies of one group's image.
 * <em>Confined to:</em> one thread.
 */
final class ImportRoom implements AutoCloseable {
    /** Images up to this part of the heap fit whatever they decode to. */
    private static final int SAFE_SHARE = 32;

    private static final int USABLE_PERCENT = 70;

    private final long maxBytes;
    private final long usedBytes;
    private final Semaphore large;
    private boolean isLarge;
    private long totalBytes;

    /** @param usedBytes what other tenants hold @param large lets one import of the node go beyond the safe share */
    ImportRoom(long maxBytes, long usedBytes, Semaphore large) {
        this.maxBytes = maxBytes;
        this.usedBytes = usedBytes;
        this.large = large;
    }

    /** What an export says about a tenant that holds so much heap. An image is smaller than its decoded state. */
    static List<String> notes(long stateBytes, long maxBytes) {
        return stateBytes <= maxBytes / SAFE_SHARE
                ? List.of()
                : List.of("its import needs up to " + heapMb(3 * stateBytes)
                        + " MB of heap, beside that of other tenants");
    }

    private static long heapMb(long peakBytes) {
        return (peakBytes * 100 / USABLE_PERCENT >> 20) + 1;
    }

    /**
     * Admits the next part of an image.
     *
     * @param imageBytes of the image so far, with this part
     * @param stateBytes the heap that the tenant held at its source; null if the archive does not say
     */
    void admit(int partBytes, long imageBytes, @Nullable Long stateBytes) throws TransferRefused {
        totalBytes += partBytes;
        if (totalBytes <= maxBytes / SAFE_SHARE) {
            return;
        }
        if (stateBytes == null) {
            throw refusal("the tenant's state takes more than 1/" + SAFE_SHARE + " of the heap: raise SLUICE_HEAP");
        }
        long decodedBytes = Math.max(stateBytes, totalBytes);
        if (decodedBytes > maxBytes * USABLE_PERCENT / 100 - usedBytes - 2 * imageBytes) {
            throw refusal("the tenant's state does not fit into a heap of " + (maxBytes >> 20)
                    + " MB: raise SLUICE_HEAP to " + heapMb(usedBytes + 3 * decodedBytes) + "m");
        }
        isLarge = isLarge || large.tryAcquire();
        if (!isLarge) {
            throw TransferRefused.unavailable("this node imports another large tenant: wait until that ends");
        }
    }

    private static TransferRefused refusal(String why) {
        return new TransferRefused(new ControlResult.Refused(ControlResult.Reason.QUOTA_EXCEEDED, "", why));
    }

    @Override
    public void close() {
        if (isLarge) {
            large.release();
        }
    }
}
