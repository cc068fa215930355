package io.sluice.tenantmanager.service.upkeep;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.EndSecret;
import io.sluice.tenantmanager.control.command.ControlCommand.ExpireKey;
import io.sluice.tenantmanager.control.command.ControlCommand.SealSecret;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.SigningSecrets;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends API keys, the old secrets of rotated API keys, and temporary limit rules when their time is up. After the
 * cluster's encryption key has changed, it also re-encrypts the stored signing secrets of API keys. It proposes these
 * commands while this node leads the control shard, and all nodes apply them from the control log. No timer runs while
 * nothing is pending.
 *
 * <p><i>Confined to:</i> its Vert.x context, except for {@link #changed}, {@link #lead} and {@link #close}.
 */
public final class SecretUpkeep implements AutoCloseable {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.SecretUpkeep");

    /** The pause after a change, so that many changes cause only one scan of all API keys. */
    private static final long PAUSE_MS = 500;

    /** The maximum wait, because the cluster's time may jump forward while a timer runs. */
    private static final long MAX_WAIT_MS = 10_000;

    /** The maximum number of secrets that one scan re-encrypts. Each of these changes triggers another scan. */
    private static final int MAX_RESEALED = 100;

    private final Vertx vertx;
    private final Context context;
    private final ControlState state;
    private final SigningSecrets secrets;
    private final LongSupplier nowMs;
    private final Function<ControlCommand, Future<?>> propose;
    private final AtomicBoolean planned = new AtomicBoolean();
    private volatile boolean leads;
    private long timer = -1;

    /**
     * @param nowMs returns the cluster's time
     * @param propose appends a command to the control log
     */
    public SecretUpkeep(
            Vertx vertx,
            ControlState state,
            SigningSecrets secrets,
            LongSupplier nowMs,
            Function<ControlCommand, Future<?>> propose) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.state = state;
        this.secrets = secrets;
        this.nowMs = nowMs;
        this.propose = propose;
    }

    /** Schedules a scan, because a control entry may have created or rotated an API key. */
    public void changed() {
        if (leads && planned.compareAndSet(false, true)) {
            context.runOnContext(any -> scanIn(PAUSE_MS));
        }
    }

    public void lead(boolean now) {
        leads = now;
        changed();
    }

    private void scanIn(long delayMs) {
        vertx.cancelTimer(timer);
        timer = vertx.setTimer(delayMs, fired -> scan());
    }

    private void scan() {
        planned.set(false);
        if (!leads) {
            return;
        }
        long now = nowMs.getAsLong();
        long nextMs = Long.MAX_VALUE;
        List<ExpireKey> expired = new ArrayList<>();
        List<EndSecret> ended = new ArrayList<>();
        List<SealSecret> sealed = new ArrayList<>();
        for (TenantRecord tenant : state.tenants().values()) {
            nextMs = Math.min(nextMs, endLimits(tenant, now));
            for (Key key : tenant.keys().values()) {
                if (key.expiresMs() <= now) {
                    expired.add(new ExpireKey(tenant.name(), key.name()));
                    continue;
                }
                nextMs = Math.min(nextMs, key.expiresMs());
                Key.Secret old = key.old();
                if (old != null && old.endsMs() <= now) {
                    ended.add(new EndSecret(tenant.name(), key.name(), /* old= */ true, old.id()));
                } else if (old != null) {
                    nextMs = Math.min(nextMs, old.endsMs());
                }
                if (sealed.size() < MAX_RESEALED) {
                    key.secrets().forEach(secret -> reseal(tenant, key, secret, sealed));
                }
            }
            keptKeys(tenant)
                    .takeWhile(key -> sealed.size() < MAX_RESEALED)
                    .forEach(key -> key.secrets().forEach(secret -> reseal(tenant, key, secret, sealed)));
        }
        if (nextMs < Long.MAX_VALUE) {
            scanIn(Math.min(nextMs - now, MAX_WAIT_MS));
        }
        expired.forEach(command -> perform(command, "it has expired"));
        ended.forEach(command -> perform(command, "the old secret has ended"));
        sealed.forEach(command -> perform(command, "the secret is encrypted with the cluster's new key"));
        state.offboarding().kept().values().stream()
                .flatMap(deleted -> sealKept(deleted.record()))
                .limit(MAX_RESEALED)
                .forEach(command -> perform(command, "a deleted tenant's secret is encrypted with the new key"));
    }

    private Stream<Key> keptKeys(TenantRecord tenant) {
        return state.offboarding().keys().of(tenant.id()).values().stream().map(KeptKey::key);
    }

    private Stream<ControlCommand> sealKept(TenantRecord tenant) {
        List<SealSecret> due = new ArrayList<>();
        Stream.concat(tenant.keys().values().stream(), keptKeys(tenant))
                .forEach(key -> key.secrets().forEach(secret -> reseal(tenant, key, secret, due)));
        return due.stream()
                .map(seal -> new OffboardingCommand.SealKeptSecret(
                        tenant.name(), tenant.account(), seal.key(), seal.id(), seal.sealed()));
    }

    /** Ends the tenant's temporary limits that are due, and returns the time of the next check. */
    private long endLimits(TenantRecord tenant, long now) {
        long firstMs = tenant.limits().allRules().stream()
                .filter(LimitRule::isTemporary)
                .mapToLong(LimitRule::untilMs)
                .min()
                .orElse(Long.MAX_VALUE);
        if (firstMs > now) {
            return firstMs;
        }
        propose.apply(new LimitCommand.ExpireRules(tenant.name()))
                .onFailure(failure -> LOG.warn(
                        "a limit of tenant {} could not be ended yet: {}. The node retries. If this"
                                + " continues, check that a majority of the nodes runs",
                        tenant.name(),
                        failure.toString()));
        return now + MAX_WAIT_MS;
    }

    private void reseal(TenantRecord tenant, Key key, Key.Secret secret, List<SealSecret> due) {
        Key.Signing signing = key.signing();
        String before = secret.sealed();
        if (signing == null || before == null || secrets.isCurrent(before)) {
            return;
        }
        String text = secrets.open(tenant.id(), signing.accessKeyId(), before);
        if (text != null) {
            String anew = secrets.seal(tenant.id(), signing.accessKeyId(), text);
            due.add(new SealSecret(tenant.name(), key.name(), secret.id(), anew));
        }
    }

    private void perform(ControlCommand command, String what) {
        propose.apply(command)
                .onSuccess(done -> LOG.info("API key {}: {}", command.target(), what))
                .onFailure(failure -> {
                    LOG.warn(
                            "API key {}: {} could not be done yet: {}. The node retries. If this continues,"
                                    + " check that a majority of the nodes runs",
                            command.target(),
                            command.action(),
                            failure.toString());
                    changed();
                });
    }

    @Override
    public void close() {
        leads = false;
        context.runOnContext(any -> vertx.cancelTimer(timer));
    }
}
