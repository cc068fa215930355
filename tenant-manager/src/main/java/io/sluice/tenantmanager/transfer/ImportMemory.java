package io.sluice.tenantmanager.transfer;

import io.sluice.archive.ArchiveReader;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapReservation;
import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.command.ControlResult;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reserves this node's heap for one import of a tenant, and refuses an import that can never fit. The archive is read
 * one record at a time. Most heap goes to a queue group's <em>image</em>, its encoded state: at the peak, the node has
 * the decoded state and two copies of one image.
 *
 * <p>The bytes are normally counted in the {@link HeapAccount}. If they do not fit there, or the tenant is large, the
 * import waits for the <em>loan</em>: the permission to exceed the account, which one import at a time can have.
 * <em>Confined to:</em> one thread.
 */
final class ImportMemory implements ArchiveReader.RecordAdmission, AutoCloseable {
    /**
     * A tenant is <em>large</em> once its images together exceed the heap divided by this number. Smaller ones fit,
     * however large their decoded state is.
     */
    private static final int SAFE_SHARE = 32;

    private static final int USABLE_PERCENT = 70;
    private static final int ORDINARY_RECORD_BYTES = 2 << 20;

    /** A record exists three times: in pieces, joined, and decoded or forwarded. */
    private static final int RECORD_COPIES = 3;

    /** The estimated heap for an image, in multiples of its size: two copies, and its decoded state. */
    private static final int IMAGE_COPIES = 10;

    private final long maxBytes;
    private long usedBytes;
    private final TransferQueue.Ticket ticket;
    private final HeapAccount heap;
    private final HeapReservation reserved;
    private boolean begun;
    private boolean inImage;
    private long recordBytes;
    private long totalBytes;

    /** @param ticket lets the import wait while another one has the loan */
    ImportMemory(long maxBytes, HeapAccount heap, TransferQueue.Ticket ticket) {
        this.maxBytes = maxBytes;
        this.usedBytes = heap.usedBytes();
        this.ticket = ticket;
        this.heap = heap;
        this.reserved = new HeapReservation(heap, HeapAccount.IMPORTED, HeapReservation.Kind.IMPORT, new Object());
    }

    /**
     * Returns the note for an export's summary that says how much heap the import will need, or no note unless the
     * tenant is large. It assumes that an image is smaller than its decoded state.
     */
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
     * Reserves heap for the next record of the archive. After the manifest, a record of up to
     * {@link #ORDINARY_RECORD_BYTES} is counted without a check. So an import does not block others by keeping the loan
     * while it only copies messages.
     */
    @Override
    public void admitRecord(int bytes) throws IOException {
        if (begun && bytes <= ORDINARY_RECORD_BYTES) {
            if (!inImage) {
                giveBackUnlessLarge();
            }

            chargeRecord((long) RECORD_COPIES * bytes);
        } else {
            chargeRecord(0);
            reserve((long) RECORD_COPIES * bytes);
        }
    }

    private void chargeRecord(long bytes) {
        heap.charge(HeapAccount.IMPORTED, HeapUse.BUFFERS, bytes - recordBytes);
        recordBytes = bytes;
    }

    private void reserve(long bytes) throws IOException {
        await(() -> reserved.cover(bytes), "this node has no memory for another import: wait until one ends");
    }

    private void await(BooleanSupplier granted, String refusal) throws IOException {
        if (granted.getAsBoolean()) {
            return;
        }
        long beforeBytes = tenantBytes();
        ticket.awaitMemory(() -> {
            if (!granted.getAsBoolean()) {
                throw TransferRefused.noMemory(refusal);
            }
            return reserved;
        });
        // The import that had the loan may have added a tenant, whose heap is no longer free.
        usedBytes += Math.max(0, tenantBytes() - beforeBytes);
    }

    private long tenantBytes() {
        return heap.usedBytes() - heap.heldBytes(HeapAccount.IMPORTED);
    }

    /**
     * Reserves heap for the next part of an image. It may wait for the loan, or refuse the import.
     *
     * @param imageBytes the size of the image so far, including this part
     * @param stateBytes the heap that the tenant used in the source cluster; null if the archive does not say
     */
    void admit(int partBytes, long imageBytes, @Nullable Long stateBytes) throws IOException {
        inImage = true;
        totalBytes += partBytes;
        if (totalBytes <= maxBytes / SAFE_SHARE) {
            reserve(IMAGE_COPIES * imageBytes);
            return;
        }
        if (stateBytes == null) {
            throw refusal("the tenant's state takes more than 1/" + SAFE_SHARE + " of the heap: raise SLUICE_HEAP");
        }
        long decodedBytes = Math.max(stateBytes, totalBytes);
        requireHeap(decodedBytes, imageBytes);
        await(reserved::borrow, "this node imports another large tenant: wait until that ends");
        requireHeap(decodedBytes, imageBytes);
    }

    private void requireHeap(long decodedBytes, long imageBytes) throws TransferRefused {
        if (decodedBytes > maxBytes * USABLE_PERCENT / 100 - usedBytes - 2 * imageBytes) {
            throw refusal("the tenant's state does not fit into a heap of " + (maxBytes >> 20)
                    + " MB: raise SLUICE_HEAP to " + heapMb(usedBytes + 3 * decodedBytes) + "m");
        }
    }

    private static TransferRefused refusal(String why) {
        return new TransferRefused(new ControlResult.Refused(ControlResult.Reason.QUOTA_EXCEEDED, "", why));
    }

    /**
     * Releases the reserved heap after the manifest and after each group. The import of a large tenant keeps the loan.
     */
    void partEnded() {
        begun = true;
        inImage = false;
        chargeRecord(0);
        giveBackUnlessLarge();
    }

    private void giveBackUnlessLarge() {
        if (totalBytes <= maxBytes / SAFE_SHARE) {
            reserved.close();
        }
    }

    /** Releases all reserved heap. It may be called repeatedly. */
    @Override
    public void close() {
        chargeRecord(0);
        reserved.close();
    }
}
