package io.sluice.queuegroups.machine.queue.deferred;

import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.machine.store.Run;

/**
 * A scheduled or prepared message that a query has found.
 *
 * @param run has the due time, or the time of the next check, as {@link Run#readyMs}
 * @param cursor where a page that ends with this message is continued
 */
public record WaitingMessage(Run run, int checkCount, boolean parked, Cursor cursor) {}
