package io.sluice.tenantmanager.directory;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupDefinition;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.SecretAge;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItems;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.control.tenants.TenantKeys;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.identity.IdentityProviders;
import io.sluice.tenantmanager.identity.LoginRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients and looks up tenants, groups and queues, from this node's replica of the {@link ControlState}.
 * It has an immutable {@link TenantEntry} for each tenant. After an entry of the control log has changed a tenant,
 * {@link #update} rebuilds that tenant's entry, and notifies the listeners of the differences.
 *
 * <p>It refuses all logins in two cases. One is that the control shard's leader has been unreachable for some seconds
 * ({@link #isLeaderUnreachable}). The other is that this node still lacks a change that another node applied some
 * seconds ago ({@link #isMissingChanges}); existing sessions must then end too.
 *
 * <p><i>Confined to:</i> {@link #update}, {@link #reload} and {@link #complete} run on the control shard's apply
 * thread. All other methods are safe for any thread.
 */
public final class TenantDirectory implements Directory {
    private static final Logger LOG = LoggerFactory.getLogger(TenantDirectory.class);

    private final ControlState state;
    private final SigningSecrets secrets;
    private final LongSupplier nowMs;
    private final IdentityProviders providers;
    private final ExternalLogins external;
    private final Signatures signatures = new Signatures();
    private final ConcurrentHashMap<String, TenantEntry> byName = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, TenantEntry> byId = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, TenantEntry.Signer> byAccessKeyId = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<TenantChange>> listeners = new CopyOnWriteArrayList<>();
    private final SecretIndex index = new SecretIndex();
    private final RevokedKeys revoked = new RevokedKeys();
    private final RecentLogins recent = new RecentLogins(() -> System.nanoTime() / 1_000_000);
    private final AtomicLong changeCount = new AtomicLong();
    private volatile BiConsumer<String, ErrorCode> refusedLogins = (tenant, code) -> {};
    private volatile boolean caughtUp;
    private volatile boolean leaderUnreachable;
    private volatile boolean missingChanges;

    /** The index of the last control entry whose changes have all reached this directory. */
    private volatile long completeIndex;
    /** The imports as of {@link #completeIndex}. */
    private volatile List<StagedTenant> imports = List.of();
    /**
     * The unfinished moves of groups between shards, as of {@link #completeIndex}. A move is thus listed until this
     * directory shows the group in its new shard.
     */
    private volatile List<ShardTask> moves = List.of();

    /** @param nowMs the cluster's time */
    public TenantDirectory(ControlState state, SigningSecrets secrets, LongSupplier nowMs) {
        this.nowMs = nowMs;
        this.state = state;
        this.secrets = secrets;
        this.providers = new IdentityProviders(state, secrets.keys(), nowMs);
        this.external = new ExternalLogins(state, providers, nowMs);
    }

    public IdentityProviders providers() {
        return providers;
    }

    /**
     * Marks the directory as caught up with the control log. Until then, a failed login gets {@code UNAVAILABLE},
     * because the entry that creates its tenant or key may not have been applied yet.
     */
    public void caughtUp() {
        caughtUp = true;
    }

    @Override
    public int version() {
        return Math.max(1, state.cluster().version());
    }

    @Override
    public long changeCount() {
        return changeCount.get();
    }

    @Override
    public List<GroupDefinition> groupsIn(int shard) {
        return byId.values().stream().flatMap(entry -> entry.groupsIn(shard)).toList();
    }

    @Override
    public boolean isReplicated(int shard) {
        var replicas = state.cluster().replicas();
        return shard < replicas.size() && replicas.get(shard).size() > 1;
    }

    @Override
    public boolean hasApplied(long controlIndex) {
        return controlIndex <= completeIndex;
    }

    @Override
    public Set<Long> groupsLeaving(int shard) {
        return moves.stream()
                .filter(move -> move.shard() == shard)
                .map(ShardTask::groupId)
                .collect(Collectors.toSet());
    }

    /**
     * Marks all changes of the last entry as visible. Call it on the apply thread, after the entry's updates or a
     * reload.
     */
    public void complete() {
        imports = state.imports();
        moves = state.tasks().values().stream()
                .filter(task -> task.kind() == ShardTask.Kind.MOVE_GROUP)
                .toList();
        completeIndex = state.lastIndex();
    }

    /** Returns false while an entry or a snapshot is being applied. */
    public boolean isComplete() {
        return state.lastIndex() == completeIndex;
    }

    @Override
    public boolean isKept(long groupId, long queueId) {
        DeletedItems items = state.offboarding().items();
        return state.has(FormatFeature.KEPT_RESULTS) && (items.keeps(groupId) || items.keeps(queueId));
    }

    @Override
    public boolean compresses(long tenantId) {
        if (!state.hasUsedCompression()) {
            return false;
        }
        TenantView living = tenant(tenantId);
        if (living != null) {
            return living.compresses();
        }
        DeletedTenant deleted = state.offboarding().kept().get(tenantId);
        if (deleted != null) {
            return state.effectiveLimits(deleted.record()).compresses();
        }
        return imports.stream()
                .map(StagedTenant::tenant)
                .anyMatch(staged ->
                        staged.id() == tenantId && state.effectiveLimits(staged).compresses());
    }

    @Override
    public List<Long> tenantsWithLinks() {
        return state.shares().all().entrySet().stream()
                .filter(each -> !each.getValue().links().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public List<LinkView> links(long readerId) {
        LinkViews views = new LinkViews(state);
        return state.shares().of(readerId).links().stream()
                .map(link -> views.of(readerId, link))
                .toList();
    }

    @Override
    public @Nullable LinkView link(long readerId, long linkId) {
        return state.shares()
                .of(readerId)
                .link(linkId)
                .map(link -> new LinkViews(state).of(readerId, link))
                .orElse(null);
    }

    @Override
    public boolean wasDeleted(long tenantId, long groupId) {
        long index = completeIndex;
        // While the entry that undeletes a group is applied, the group is neither soft-deleted nor live.
        return ControlState.indexOf(groupId) <= index && isGone(tenantId, groupId) && state.lastIndex() == index;
    }

    private boolean isGone(long tenantId, long groupId) {
        if (isKept(groupId, 0)
                || imports.stream().anyMatch(staged -> staged.tenant().id() == tenantId)) {
            return false;
        }
        // A soft-deleted group does not count as gone until its shard has confirmed the deletion. Otherwise messages in
        // transit to it would be dropped before the shard has paused their forwarding.
        if (state.tasks().values().stream()
                .anyMatch(task -> task.groupId() == groupId && task.kind() == ShardTask.Kind.KEEP_DELETED)) {
            return false;
        }
        TenantEntry entry = byId.get(tenantId);
        return entry == null
                ? !state.offboarding().mayReturn(tenantId)
                : entry.tenant().groups().values().stream().noneMatch(group -> group.id() == groupId);
    }

    @Override
    public boolean isCaughtUp() {
        return caughtUp;
    }

    /**
     * Sets whether the control shard's leader has been unreachable for so long that this directory may be out of date.
     */
    public void setLeaderUnreachable(boolean value) {
        leaderUnreachable = value;
    }

    public boolean isLeaderUnreachable() {
        return leaderUnreachable;
    }

    public void setMissingChanges(boolean value) {
        missingChanges = value;
    }

    @Override
    public boolean isMissingChanges() {
        return missingChanges;
    }

    /** @param listener receives the names of the tenant and the API key each time that a revoked secret is refused */
    public void onRevokedKey(BiConsumer<String, String> listener) {
        revoked.onUse(listener);
    }

    /**
     * Sets the listener for refused logins that name an existing tenant. Refusals with a retryable error code, such as
     * {@code UNAVAILABLE}, are not reported.
     *
     * @param listener receives the tenant's name and the error code
     */
    public void onRefusedLogin(BiConsumer<String, ErrorCode> listener) {
        refusedLogins = listener;
    }

    @Override
    public AuthResult authenticate(Credential credential) {
        AuthResult result = decide(credential);
        if (result instanceof AuthResult.Refused refused && !refused.code().retryable()) {
            String tenant = claimedTenant(credential);
            if (byName.containsKey(tenant)) {
                refusedLogins.accept(tenant, refused.code());
            }
        }
        return result;
    }

    /** Returns the name of the tenant that a credential claims to belong to, or an empty string. */
    private String claimedTenant(Credential credential) {
        if (credential instanceof Credential.Key key) {
            return key.tenant();
        } else if (credential instanceof Credential.Certificate certificate) {
            return certificate.tenant();
        } else if (credential instanceof Credential.Signature signature) {
            return tenantOfSigner(signature.accessKeyId());
        }
        return credential instanceof Credential.Hmac hmac ? tenantOfSigner(hmac.accessKeyId()) : "";
    }

    private String tenantOfSigner(String accessKeyId) {
        KnownKey key = signingKey(accessKeyId);
        return key == null ? revoked.tenantOf(accessKeyId) : key.principal().tenant();
    }

    private AuthResult decide(Credential credential) {
        if (missingChanges) {
            return new AuthResult.Refused(ErrorCode.UNAVAILABLE, MISSING_CHANGES);
        }
        if (leaderUnreachable) {
            return new AuthResult.Refused(
                    ErrorCode.UNAVAILABLE,
                    "this node cannot reach the rest of the cluster, and accepts no new clients: try another node");
        }
        AuthResult.Granted granted;
        try {
            granted = check(credential);
        } catch (LoginRefused refused) {
            return refusal(refused.result());
        }
        TenantEntry entry =
                granted == null ? null : byId.get(granted.principal().tenantId());
        if (entry == null || granted == null || hasExpired(entry, granted)) {
            return refusal(new AuthResult.Refused(ErrorCode.UNAUTHENTICATED, "tenant or key is not right"));
        }
        noteUse(entry.tenant().id(), granted.principal().keyName());
        if (entry.view().suspended()) {
            return new AuthResult.Refused(
                    ErrorCode.TENANT_SUSPENDED, "tenant '" + entry.view().name() + "' is suspended: ask the operator");
        }
        return new AuthResult.Granted(
                MergeSourcePermissions.of(granted.principal(), state),
                granted.secretId(),
                granted.keySeed(),
                granted.external());
    }

    public RecentLogins recentLogins() {
        return recent;
    }

    /** Whether this node has applied the tenant's creation and its purge. */
    public boolean wasPurged(long tenantId) {
        long index = completeIndex;
        return ControlState.indexOf(tenantId) <= index
                && state.tenant(tenantId) == null
                && !state.offboarding().mayReturn(tenantId)
                && state.lastIndex() == index;
    }

    /** Records the use of an API key or login rule. It skips device keys, because a tenant may have very many. */
    public void noteUse(long tenantId, String keyName) {
        TenantEntry entry = byId.get(tenantId);
        Key key = entry == null ? null : entry.tenant().keys().get(keyName);
        if (key == null || !key.isOfDevice()) {
            recent.note(tenantId, keyName);
        }
    }

    /** Returns the name that takes the place of an API key's name in logins by this rule. */
    public static String keyNameOf(ClientTrust.Rule rule) {
        return ExternalLogins.RULE_PREFIX + rule.name();
    }

    private AuthResult refusal(AuthResult.Refused reason) {
        return caughtUp
                ? reason
                : new AuthResult.Refused(
                        ErrorCode.UNAVAILABLE, "this node has not read all tenants yet: try again shortly");
    }

    private AuthResult.@Nullable Granted check(Credential credential) throws LoginRefused {
        if (credential instanceof Credential.Key key) {
            return key.isToken() ? external.byToken(key.tenant(), key.secret()) : find(key);
        } else if (credential instanceof Credential.Certificate certificate) {
            return external.byCertificate(certificate);
        } else if (credential instanceof Credential.Vouched vouched) {
            return external.byVouching(vouched);
        } else if (credential instanceof Credential.Hmac hmac) {
            return signatures.check(hmac, secretsOf(hmac.accessKeyId()));
        }
        return find((Credential.Signature) credential);
    }

    /**
     * Returns whether the API key has expired. The control shard soon revokes an expired key, but cannot while it has
     * no leader, so each login checks the time too.
     */
    private boolean hasExpired(TenantEntry entry, AuthResult.Granted granted) {
        Key key = entry.tenant().keys().get(granted.principal().keyName());
        return key != null && key.expiry() != null && key.expiresMs() <= nowMs.getAsLong();
    }

    private AuthResult.@Nullable Granted find(Credential.Key shown) {
        byte[] hash = KeyMaterial.hash(shown.secret());
        AuthResult.Granted granted = index.find(shown.tenant(), hash);
        if (granted == null) {
            revoked.refused(shown.tenant(), hash);
        }
        return granted;
    }

    @Override
    public long tenantOf(Credential.Key shown) {
        AuthResult.Granted granted = index.find(shown.tenant(), KeyMaterial.hash(shown.secret()));
        return granted == null ? 0 : granted.principal().tenantId();
    }

    private AuthResult.@Nullable Granted find(Credential.Signature shown) {
        return signatures.check(shown, secretsOf(shown.accessKeyId()));
    }

    @Override
    public boolean verifies(Credential.Hmac shown) {
        return secretsOf(shown.accessKeyId()).stream().anyMatch(secret -> Signatures.isSignedBy(shown, secret));
    }

    private List<Signatures.Secret> secretsOf(String accessKeyId) {
        TenantEntry.Signer signer = byAccessKeyId.get(accessKeyId);
        return signer == null ? List.of() : signer.secrets();
    }

    @Override
    public @Nullable KnownKey signingKey(String accessKeyId) {
        TenantEntry.Signer signer = byAccessKeyId.get(accessKeyId);
        return signer == null ? null : signer.known();
    }

    @Override
    public @Nullable TenantView tenant(long tenantId) {
        TenantEntry entry = byId.get(tenantId);
        return entry == null ? null : entry.view();
    }

    @Override
    public boolean wasCreatedWith(long tenantId, FormatFeature feature) {
        TenantEntry entry = byId.get(tenantId);
        return entry != null && entry.tenant().wasCreatedWith(feature);
    }

    @Override
    public @Nullable TenantView tenant(String name) {
        TenantEntry entry = byName.get(name);
        return entry == null ? null : entry.view();
    }

    @Override
    public SecretAge secretAge(AuthResult.Granted login) {
        TenantEntry entry = byId.get(login.principal().tenantId());
        Key key = entry == null
                ? null
                : entry.tenant().keys().get(login.principal().keyName());
        Key.Secret old = key == null ? null : key.old();
        if (old == null) {
            return SecretAge.ONLY;
        }
        return old.id() == login.secretId() ? SecretAge.OLD : SecretAge.NEW;
    }

    @Override
    public boolean hasKey(long tenantId, String keyName) {
        TenantEntry entry = byId.get(tenantId);
        return entry != null
                && (entry.tenant().keys().containsKey(keyName)
                        || external.hasRule(entry.tenant().name(), keyName));
    }

    @Override
    public AutoCloseable onChange(Consumer<TenantChange> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Replaces a tenant's entry by its current control state, and notifies the listeners. */
    public void update(String name) {
        dropIfReplaced(name);
        TenantEntry before = byName.get(name);
        TenantRecord now = state.tenant(name);
        List<TenantChange> changes = new ArrayList<>();
        if (now != null) {
            TenantEntry after = TenantEntry.of(now, state.effectiveLimits(now), secrets);
            replaceSigners(before == null ? List.of() : before.signers(), after.signers());
            differences(before == null ? null : before.tenant(), now, changes);
            byId.put(now.id(), after);
            byName.put(name, after);
        }
        changeCount.incrementAndGet();
        changes.forEach(this::notifyListeners);
    }

    private void dropIfReplaced(String name) {
        TenantEntry before = byName.get(name);
        TenantRecord now = state.tenant(name);
        if (before != null && (now == null || now.id() != before.tenant().id())) {
            byName.remove(name);
            before.tenant().keys().values().stream()
                    .flatMap(Key::secrets)
                    .forEach(secret -> index.remove(name, secret));
            byId.remove(before.tenant().id());
            replaceSigners(before.signers(), List.of());
            changeCount.incrementAndGet();
            notifyListeners(new TenantChange.Deleted(before.tenant().id(), name));
        }
    }

    /** Replaces a tenant's signing keys. It adds before it removes, so that a key that stays can always be found. */
    private void replaceSigners(List<TenantEntry.Signer> before, List<TenantEntry.Signer> after) {
        after.forEach(signer -> byAccessKeyId.put(signer.accessKeyId(), signer));
        List<String> staying =
                after.stream().map(TenantEntry.Signer::accessKeyId).toList();
        before.stream()
                .filter(signer -> !staying.contains(signer.accessKeyId()))
                .forEach(signer -> {
                    revoked.addSigner(
                            signer.accessKeyId(), signer.known().principal().tenant());
                    byAccessKeyId.remove(signer.accessKeyId());
                });
    }

    /** Updates all tenants, after a snapshot was restored. */
    public void reload() {
        List<String> names = new ArrayList<>(byName.keySet());
        state.tenants().keySet().stream()
                .filter(name -> !byName.containsKey(name))
                .forEach(names::add);
        // Removals come first: a tenant that was undeleted under a new name keeps its id, and removing its old name
        // later would remove that id too.
        names.forEach(this::dropIfReplaced);
        names.forEach(this::update);
    }

    private void differences(@Nullable TenantRecord before, TenantRecord now, List<TenantChange> changes) {
        TenantKeys.of(before == null ? Map.of() : before.keys()).forEachDifference(now.keyTable(), (old, fresh) -> {
            if (fresh != null) {
                index.put(now, fresh);
            }
            if (old != null) {
                retire(now, old, fresh, changes);
            }
        });
        if (before != null && now.suspended() && !before.suspended()) {
            changes.add(new TenantChange.Suspended(now.id()));
        }
        changes.add(new TenantChange.Updated(now.id()));
    }

    /** Ends the secrets and sessions of an API key's old version that its new version, if any, no longer permits. */
    private void retire(TenantRecord tenant, Key old, @Nullable Key fresh, List<TenantChange> changes) {
        boolean stays = fresh != null
                && fresh.seed().equals(old.seed())
                && Set.copyOf(fresh.permissions()).equals(Set.copyOf(old.permissions()));
        if (!stays) {
            changes.add(new TenantChange.KeyRevoked(tenant.id(), old.name()));
        }
        for (Key.Secret secret : old.secrets().toList()) {
            if (fresh == null || fresh.secrets().noneMatch(left -> left.id() == secret.id())) {
                index.remove(tenant.name(), secret);
                revoked.add(tenant.name(), old.name(), secret.hash());
                if (stays) {
                    changes.add(new TenantChange.SecretEnded(tenant.id(), old.name(), secret.id()));
                }
            }
        }
    }

    private void notifyListeners(TenantChange change) {
        for (Consumer<TenantChange> listener : listeners) {
            try {
                listener.accept(change);
            } catch (RuntimeException e) {
                // One listener's bug must neither hide the change from the others nor stop the control shard.
                LOG.error("listener failed on {}", change, e);
            }
        }
    }
}
