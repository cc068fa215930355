package io.sluice.gateway.spi.session;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;

/**
 * Creates one queue, and its queue group if that is missing, for a client of an adapter (ADR 0294). Each method
 * performs one attempt. The adapter retries with a {@link QueueChangeScheduler} or with
 * {@link GatewayRequests#administer}. Retries of {@link #attempt} and {@link #checkQuota} must use the same instance.
 *
 * <p>The <em>directory</em> is this node's copy of the cluster's metadata, and may show a new queue only after a short
 * delay. <em>Confined to:</em> the client's event loop.
 */
public final class QueueCreation {
    private final Directory directory;
    private final QueueAdmin admin;
    private final QueueAdmin.Caller caller;
    private final QueueAddress queue;
    private final QueueAdmin.Settings settings;

    /**
     * Whether the quota check has passed. It is not run again, because each check counts towards the tenant's rate
     * limit for operations, and under a low limit the creation itself would then always be throttled.
     */
    private boolean quotaChecked;

    /** Whether an attempt has found the queue missing, and so may have created it. */
    private boolean wasMissing;

    /** Whether another client has created the queue first, with other settings. */
    private boolean wasOvertaken;

    private boolean wasAdmitted;

    public QueueCreation(
            Directory directory,
            QueueAdmin admin,
            QueueAdmin.Caller caller,
            QueueAddress queue,
            QueueAdmin.Settings settings) {
        this.directory = directory;
        this.admin = admin;
        this.caller = caller;
        this.queue = queue;
        this.settings = settings;
    }

    /**
     * Runs {@link #checkQuota} and {@link #create}, unless this node's directory has the queue. A new queue group gets
     * the stream as its default queue type. Returns the refusal of either step, with these exceptions:
     *
     * <ul>
     *   <li>If the queue exists before the attempt, the verdict is {@code ALREADY_EXISTS} in the first attempt, and
     *       {@link Verdict#ADMITTED} in later ones, unless an attempt has found that it has other settings.
     *   <li>If this or another client has created the queue, but the directory does not have it yet, the verdict is
     *       {@link QueueChangeScheduler#NOT_READY}, which calls for another attempt.
     * </ul>
     */
    public Future<Verdict> attempt() {
        if (exists()) {
            return Future.succeededFuture(
                    wasMissing && !wasOvertaken
                            ? Verdict.ADMITTED
                            : new Verdict.Refused(
                                    ErrorCode.ALREADY_EXISTS, "", "queue " + queue + " exists already", 0));
        }
        wasMissing = true;
        return checkQuota()
                .compose(quota ->
                        quota instanceof Verdict.Refused ? Future.succeededFuture(quota) : create(GroupForm.STREAM))
                .map(verdict -> {
                    wasAdmitted |= !(verdict instanceof Verdict.Refused);
                    wasOvertaken |= !wasAdmitted && verdict.isRefusal(ErrorCode.ALREADY_EXISTS);
                    boolean created =
                            !(verdict instanceof Verdict.Refused) || verdict.isRefusal(ErrorCode.ALREADY_EXISTS);
                    return created && !exists() ? QueueChangeScheduler.NOT_READY : verdict;
                });
    }

    /**
     * Creates the group if it is missing, and then the queue. Returns the first refusal.
     *
     * @param groupForm the default queue type of a new group
     */
    public Future<Verdict> create(GroupForm groupForm) {
        return admin.createGroup(caller, queue.group(), groupForm)
                .compose(group -> group instanceof Verdict.Refused
                        ? Future.succeededFuture(group)
                        : admin.create(caller, queue, settings));
    }

    /**
     * Returns a refusal if the queue would exceed a quota. The check appends nothing to the Raft log, which matters
     * because clients request a missing topic again and again. Any other refusal of the check, such as throttling, is
     * ignored, since the creation enforces the quota too.
     */
    public Future<Verdict> checkQuota() {
        if (quotaChecked) {
            return Future.succeededFuture(Verdict.ADMITTED);
        }
        return admin.check(caller, queue, settings).map(verdict -> {
            if (verdict.isRefusal(ErrorCode.QUOTA_EXCEEDED)) {
                return verdict;
            }
            quotaChecked = true;
            return Verdict.ADMITTED;
        });
    }

    private boolean exists() {
        return directory.queue(caller.key().tenantId(), queue) != null;
    }
}
