package io.sluice.tenantmanager.directory;

import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.StorageKeys;
import io.sluice.tenantmanager.control.command.EncryptionCommand.Wrapping;
import io.sluice.tenantmanager.control.rules.EncryptionRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.Encryption;
import io.sluice.tenantmanager.control.tenants.Encryption.WrappedKey;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Generates, wraps and unwraps the <em>storage keys</em>, one per tenant, with which messages are encrypted at rest. To
 * <em>wrap</em> a key is to encrypt it with the cluster's secret, so that it can be stored in the control log.
 * Unwrapped keys exist only in memory. Safe for any thread.
 */
public final class KeyRing implements StorageKeys {
    private static final String PURPOSE = "storage key";
    private static final int KEY_BYTES = 32;

    private final ControlState state;
    private final ClusterKeys clusterKeys;
    private final List<String> clusterKeyIds;
    private final SecureRandom random = new SecureRandom();
    private final Map<Long, SecretKey> unwrapped = new ConcurrentHashMap<>();

    public KeyRing(ControlState state, ClusterKeys clusterKeys) {
        this.state = state;
        this.clusterKeys = clusterKeys;
        this.clusterKeyIds = clusterKeys.ids();
    }

    @Override
    public boolean isEnabled() {
        return state.encryption().enabled();
    }

    @Override
    public @Nullable SecretKey of(long tenantId) {
        WrappedKey wrapped = state.encryption().keys().get(tenantId);
        return wrapped == null ? null : unwrapped.computeIfAbsent(tenantId, id -> unwrap(id, wrapped));
    }

    /** Returns the ids of the keys in this node's copy of the cluster's secret, in the order of its lines. */
    public List<String> clusterKeyIds() {
        return clusterKeyIds;
    }

    /** Drops the keys of purged tenants from memory. */
    public void forgetDestroyed() {
        unwrapped.keySet().retainAll(state.encryption().keys().keySet());
    }

    /**
     * Returns up to {@code max} wrapped keys that the caller should append to the control log. New keys for tenants
     * without one come first, if encryption is on. Then follow existing keys, wrapped again because the cluster's
     * secret has a new first key.
     */
    public List<Wrapping> due(int max) {
        Encryption now = state.encryption();
        List<Wrapping> due = new ArrayList<>();
        for (long tenantId : now.enabled() ? EncryptionRules.keyHolders(state) : Set.<Long>of()) {
            if (due.size() < max && !now.keys().containsKey(tenantId)) {
                byte[] key = new byte[KEY_BYTES];
                random.nextBytes(key);
                due.add(new Wrapping(tenantId, null, wrap(tenantId, key)));
            }
        }
        now.keys().forEach((tenantId, before) -> {
            boolean wanted = due.size() < max && clusterKeyIds.indexOf(before.clusterKey()) > 0;
            SecretKey key = wanted ? unwrap(tenantId, before) : null;
            if (key != null) {
                due.add(new Wrapping(tenantId, before, wrap(tenantId, key.getEncoded())));
            }
        });
        return due;
    }

    /**
     * Returns whether some node has registered in the control shard with the same cluster secret as this node's.
     * Registration checks that all other nodes have the secret's first key, so they can unwrap what this node wraps.
     */
    public boolean isAccepted() {
        return state.cluster().members().stream()
                .anyMatch(member -> member.secretIds().equals(clusterKeyIds));
    }

    private WrappedKey wrap(long tenantId, byte[] key) {
        return new WrappedKey(
                clusterKeyIds.get(0), Base64.getEncoder().encodeToString(clusterKeys.seal(PURPOSE, tenantId, key)));
    }

    private @Nullable SecretKey unwrap(long tenantId, WrappedKey wrapped) {
        byte[] key = clusterKeys.open(PURPOSE, tenantId, Base64.getDecoder().decode(wrapped.sealed()));
        return key == null ? null : new SecretKeySpec(key, "HmacSHA256");
    }
}
