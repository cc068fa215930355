package io.sluice.gateway.session.producer;

import io.sluice.config.ShardNumbers;
import io.sluice.gateway.session.scope.OpenRequests;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;

/**
 * Checks one session's steps of Kafka transactions, and sends them to their home groups. A <em>step</em> here is one
 * {@link TransactionStep}, such as a commit, that the Kafka adapter requests.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class TransactSession {
    /** This many bytes of a step cost as much as one range of acks. */
    private static final int BYTES_PER_RANGE = 128;

    private final SessionScope scope;
    private final OpenRequests requests;

    public TransactSession(SessionScope scope) {
        this.scope = scope;
        this.requests = new OpenRequests(scope);
    }

    /**
     * Checks a step of a Kafka transaction, charges it, sends it, and returns its outcome. All steps except EXTEND and
     * KEEP_ALIVE first wait for the tenant's rate of operations.
     *
     * @param home null if the tenant has no such group
     * @throws Refusal if the group is missing, the step is not permitted, or too many steps are pending
     */
    public Future<StepOutcome> send(@Nullable GroupView home, TransactionStep step) {
        if (home == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "transactions wait until their queue group exists: create a topic");
        }
        check(home, step);
        int bytes = step.sizeBytes();
        scope.flow.operations.charge(step.kind() == TransactionStep.Kind.INIT ? 1 : 0);
        scope.flow.operations.settled(1 + step.partitions().size() + bytes / BYTES_PER_RANGE);
        if (step.kind() == TransactionStep.Kind.EXTEND || step.kind() == TransactionStep.Kind.KEEP_ALIVE) {
            // These steps are not throttled. The adapter limits their number, and they must arrive even while the
            // tenant is over its rate of operations.
            return requests.open(bytes, done -> call(home, step, done));
        }
        return requests.open(bytes, done -> requests.runWhenAllowed(() -> call(home, step, done)));
    }

    private void check(GroupView home, TransactionStep step) {
        Permissions permissions = scope.principal.permissions();
        boolean permitted = switch (step.kind()) {
            case STAGE, READ_OFFSETS -> StoredConsumerGroup.isCoordinator(scope.principal.keyName());
            case INIT, ADD, COMMIT, ABORT, KEEP_ALIVE, RECHECK -> permissions.mayTransactIn(home.name());
            case EXTEND -> permissions.mayTransactIn(home.name()) || permissions.mayConsumeIn(home.name());
            case FORCE_ABORT -> false;
        };
        if (!permitted) {
            throw Refusal.of(ErrorCode.FORBIDDEN, "the API key needs the permission publish:" + home.name() + "/TOPIC");
        } else if (!scope.clusterAllows(step.kind().feature())) {
            throw Refusal.of(ErrorCode.FORBIDDEN, "not all nodes allow transactions yet: " + FormatVersion.REMEDY);
        } else if (ShardNumbers.isMemoryShard(home.shard())
                && (step.kind() == TransactionStep.Kind.INIT || step.kind() == TransactionStep.Kind.ADD)) {
            throw Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "queue group " + home.name() + " is in memory, and could lose a part of a transaction:"
                            + " store it on disk, or remove transactional.id");
        }
    }

    private void call(GroupView home, TransactionStep step, Promise<StepOutcome> done) {
        requests.call(scope.route(home), new TransactCommand(step), done, event -> {
            if (event instanceof ShardEvent.Transacted transacted) {
                scope.flow.operations.settled(transacted.outcome().entries().size());
                done.complete(transacted.outcome());
            } else if (event instanceof ShardEvent.Failed failed) {
                done.fail(Refusal.of(failed.code(), failed.explanation()));
            }
        });
    }

    /**
     * Stops retransmitting the pending steps, which the shard may still apply, and completes none of their futures. The
     * client may continue over another connection, which a retransmission from this one must not disturb.
     */
    public void end() {
        requests.end();
    }
}
