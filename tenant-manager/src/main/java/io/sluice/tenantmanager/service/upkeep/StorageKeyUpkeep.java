package io.sluice.tenantmanager.service.upkeep;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.EncryptionCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyRing;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the keys that encrypt tenants' stored data. While this node leads the control shard, it appends the keys
 * that {@link KeyRing#due} returns to the control log, such as the key of a new tenant. It checks after each entry
 * without delay, since the publishes of a new tenant wait for that key. Safe for any thread.
 */
public final class StorageKeyUpkeep {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.StorageKeyUpkeep");
    /**
     * The maximum number of keys in a command. That is about 60 kB, which fits even if entries have the smallest size
     * limit.
     */
    private static final int KEYS_AT_ONCE = 200;

    private static final long RETRY_MS = 250;

    private final Vertx vertx;
    private final ControlState state;
    private final KeyRing keys;
    private final Function<ControlCommand, Future<?>> propose;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile boolean changed;
    private volatile boolean leads;

    public StorageKeyUpkeep(
            Vertx vertx, ControlState state, KeyRing keys, Function<ControlCommand, Future<?>> propose) {
        this.vertx = vertx;
        this.state = state;
        this.keys = keys;
        this.propose = propose;
    }

    /**
     * Drops destroyed keys from memory and, on the leader, proposes the keys that are due. Call it after each entry of
     * the control log, on every node.
     */
    public void applied() {
        keys.forgetDestroyed();
        wake();
    }

    public void lead(boolean now) {
        leads = now;
        if (now) {
            wake();
        }
    }

    private void wake() {
        changed = true;
        // A node with a wrong secret can lead for a moment, before its start is refused.
        if (leads && !state.encryption().isUnused() && keys.isAccepted() && busy.compareAndSet(false, true)) {
            changed = false;
            vertx.executeBlocking(() -> keys.due(KEYS_AT_ONCE), false)
                    .compose(due -> due.isEmpty()
                            ? Future.succeededFuture()
                            : propose.apply(new EncryptionCommand.WrapKeys(due)).mapEmpty())
                    .onComplete(outcome -> ended(outcome.cause()));
        }
    }

    private void ended(@Nullable Throwable failure) {
        busy.set(false);
        if (failure != null && leads) {
            LOG.warn(
                    "storage keys could not be logged yet: {}. The node retries. If this continues, check"
                            + " that a majority of the nodes runs",
                    failure.toString());
            vertx.setTimer(RETRY_MS, fired -> wake());
        } else if (changed) {
            wake();
        }
    }
}
