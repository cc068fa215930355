package io.sluice.gateway.testkit;

import io.sluice.config.HeapAccount;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.ScopedLimit;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Tenants in memory: each has a group {@code orders} with the queues {@code created}, {@code paid} and {@code secret},
 * which keys may not use, and any keys whose names start with {@code key-of-NAME}; those that end with {@code -reader}
 * may not publish, and those with {@code -admin} may manage. Safe for any thread.
 */
public final class FakeTenants implements Directory, Admission {
    public volatile boolean missingChanges;
    public volatile boolean caughtUp = true;
    public volatile int version = 1;

    /** The format version under which the tenants were created; 0 for the current one. */
    public volatile int createdFormat;

    /** The links of each tenant. */
    public volatile List<LinkView> links = List.of();

    public HeapAccount heap = HeapAccount.unlimited();

    public static final ClusterKeys KEYS = ClusterKeys.parse("k".repeat(43));

    public static final long GROUP = 1000;
    public static final long CREATED = 1;
    public static final long PAID = 2;

    /** Each key of {@code acme} is also an access key id, with this secret and the next queue group. */
    public static final String SIGNING_SECRET = "signing-secret";

    public static final String SIGNING_GROUP = "signed";

    private final Map<Long, TenantView> views = new ConcurrentHashMap<>();
    private final Map<Long, FakeGate> gates = new ConcurrentHashMap<>();
    private final Set<String> deletedKeys = ConcurrentHashMap.newKeySet();
    private final List<Consumer<TenantChange>> listeners = new ArrayList<>();

    /** The ids of its group and queues are those of the constants + 10 × the tenant's id. */
    public FakeTenants add(long tenantId, String name) {
        return add(tenantId, name, null);
    }

    public FakeTenants add(long tenantId, String name, Limits.@Nullable Rate deliverMessages) {
        Limits limits = new Limits(
                null,
                null,
                deliverMessages,
                null,
                null,
                /* connections= */ -1,
                /* queues= */ -1,
                /* groups= */ -1,
                /* storageBytes= */ -1,
                /* messageBytes= */ -1,
                /* unackedMessages= */ -1,
                /* rejectOverRate= */ false);
        long base = 10 * tenantId;
        Map<String, QueueView> queues =
                Map.of("created", queue(base + CREATED), "paid", queue(base + PAID), "secret", queue(base + 3));
        GroupView group = new GroupView(GROUP + base, "orders", GroupForm.WORK, 0, queues);
        views.put(
                tenantId,
                new TenantView(
                        tenantId, name, account(tenantId), false, 1, limits, Map.of("orders", group), List.of()));
        gates.put(tenantId, new FakeGate());
        return this;
    }

    private static QueueView queue(long id) {
        return new QueueView(id, QueueOptions.DEFAULT, Map.of());
    }

    private static String account(long tenantId) {
        return String.valueOf(100_000_000_000L + tenantId);
    }

    /** Sets the rate of {@code publish.messagesPerSecond}; who asks this object's gates does not see it. */
    public FakeTenants limitPublish(long tenantId, Limits.Rate rate) {
        return limitPublish(tenantId, rate, false);
    }

    /** @param reject whether what is over the rate is rejected */
    public FakeTenants limitPublish(long tenantId, Limits.Rate rate, boolean reject) {
        return limit(
                tenantId,
                new Limits(
                        rate,
                        null,
                        null,
                        null,
                        null,
                        /* connections= */ -1,
                        /* queues= */ -1,
                        /* groups= */ -1,
                        /* storageBytes= */ -1,
                        /* messageBytes= */ -1,
                        /* unackedMessages= */ -1,
                        reject));
    }

    /** Sets the rate of {@code publish.bytesPerSecond}, and no other. */
    public FakeTenants limitPublishBytes(long tenantId, Limits.Rate rate) {
        return limit(
                tenantId,
                new Limits(
                        null,
                        rate,
                        null,
                        null,
                        null,
                        /* connections= */ -1,
                        /* queues= */ -1,
                        /* groups= */ -1,
                        /* storageBytes= */ -1,
                        /* messageBytes= */ -1,
                        /* unackedMessages= */ -1,
                        /* rejectOverRate= */ false));
    }

    public FakeTenants limitMessageBytes(long tenantId, int bytes) {
        gate(tenantId).messageBytes = bytes;
        return limit(
                tenantId,
                new Limits(
                        null,
                        null,
                        null,
                        null,
                        null,
                        /* connections= */ -1,
                        /* queues= */ -1,
                        /* groups= */ -1,
                        /* storageBytes= */ -1,
                        bytes,
                        /* unackedMessages= */ -1,
                        /* rejectOverRate= */ false));
    }

    /** Removes the tenant's limits, and sets its compression. */
    public FakeTenants compress(long tenantId, boolean on) {
        return limit(
                tenantId,
                new Limits(
                        null,
                        null,
                        null,
                        null,
                        null,
                        /* connections= */ -1,
                        /* queues= */ -1,
                        /* groups= */ -1,
                        /* storageBytes= */ -1,
                        /* messageBytes= */ -1,
                        /* unackedMessages= */ -1,
                        /* rejectOverRate= */ false,
                        on));
    }

    private FakeTenants limit(long tenantId, Limits limits) {
        views.computeIfPresent(
                tenantId,
                (id, view) -> new TenantView(
                        id, view.name(), view.account(), false, view.weight(), limits, view.groups(), view.rules()));
        return this;
    }

    /** Replaces the tenant's rules, and tells the listeners. Only the real admission applies them. */
    public void rules(long tenantId, ScopedLimit... rules) {
        views.computeIfPresent(
                tenantId,
                (id, view) -> new TenantView(
                        id,
                        view.name(),
                        view.account(),
                        false,
                        view.weight(),
                        view.limits(),
                        view.groups(),
                        List.of(rules)));
        change(new TenantChange.Updated(tenantId));
    }

    /** Its group is in another shard from now on. */
    public TenantChange move(long tenantId, int shard) {
        return replace(tenantId, old -> new GroupView(old.groupId(), old.name(), old.form(), shard, old.queues()));
    }

    /** Its group is another one from now on. */
    public TenantChange replace(long tenantId, UnaryOperator<GroupView> change) {
        return put(tenantId, "orders", change.apply(views.get(tenantId).groups().get("orders")));
    }

    public TenantChange put(long tenantId, String name, GroupView group) {
        return changeGroups(tenantId, groups -> groups.put(name, group));
    }

    public TenantChange remove(long tenantId, String name) {
        return changeGroups(tenantId, groups -> groups.remove(name));
    }

    private TenantChange changeGroups(long tenantId, Consumer<Map<String, GroupView>> change) {
        views.computeIfPresent(tenantId, (id, view) -> {
            Map<String, GroupView> groups = new HashMap<>(view.groups());
            change.accept(groups);
            return new TenantView(
                    id,
                    view.name(),
                    view.account(),
                    view.suspended(),
                    view.weight(),
                    view.limits(),
                    groups,
                    view.rules());
        });
        return new TenantChange.Updated(tenantId);
    }

    @Override
    public FakeGate gate(long tenantId) {
        return java.util.Objects.requireNonNull(gates.get(tenantId));
    }

    @Override
    public HeapAccount heap() {
        return heap;
    }

    @Override
    public void reportUsage(ShardUsage usage) {}

    @Override
    public AuthResult authenticate(Credential credential) {
        if (credential instanceof Credential.Vouched own) {
            return new AuthResult.Granted(
                    new Principal(own.tenantId(), own.tenant(), own.keyName(), NotSecret.of(own.permissions())),
                    0,
                    own.keyName());
        }
        if (credential instanceof Credential.Hmac hmac) {
            return authenticate(new Credential.Key("acme", isSigned(hmac) ? hmac.accessKeyId() : ""));
        }
        Credential.Key shown = (Credential.Key) credential;
        String tenant = shown.tenant();
        String key = shown.secret();
        TenantView view = tenant(tenant);
        if (view == null || !key.startsWith("key-of-" + tenant)) {
            return new AuthResult.Refused(ErrorCode.UNAUTHENTICATED, "unknown tenant or wrong key");
        }
        // What stands behind # tells the secrets of one key apart.
        String name = key.split("#")[0];
        return new AuthResult.Granted(
                new Principal(
                        view.tenantId(),
                        tenant,
                        name,
                        new NotSecret(!name.endsWith("-reader"), name.endsWith("-admin"))),
                key.hashCode(),
                name,
                key.contains("#.") ? token(key) : null);
    }

    /** Secrets of the form of a JWT end when they are put here. */
    public final Set<String> expired = ConcurrentHashMap.newKeySet();

    private AuthResult.External token(String secret) {
        return new AuthResult.External() {
            @Override
            public List<String> permissions() {
                return List.of();
            }

            @Override
            public String ended() {
                return expired.contains(secret) ? "the token has expired" : null;
            }

            @Override
            public long leftMs() {
                return expired.contains(secret) ? 0 : 60_000;
            }

            @Override
            public long heapBytes() {
                return 0;
            }
        };
    }

    @Override
    public @Nullable TenantView tenant(long tenantId) {
        return views.get(tenantId);
    }

    @Override
    public List<LinkView> links(long readerId) {
        return links;
    }

    @Override
    public boolean wasCreatedWith(long tenantId, FormatFeature feature) {
        return feature.isIn(createdFormat == 0 ? version : createdFormat);
    }

    @Override
    public @Nullable TenantView tenant(String name) {
        return views.values().stream()
                .filter(view -> view.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public @Nullable KnownKey signingKey(String accessKeyId) {
        return authenticate(new Credential.Key("acme", accessKeyId)) instanceof AuthResult.Granted granted
                ? new KnownKey(granted.principal(), account(granted.principal().tenantId()), SIGNING_GROUP)
                : null;
    }

    private static boolean isSigned(Credential.Hmac shown) {
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(SIGNING_SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
            mac.update(shown.head());
            return Arrays.equals(mac.doFinal(shown.body()), shown.signature());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean hasKey(long tenantId, String keyName) {
        return !deletedKeys.contains(keyName);
    }

    public void deleteKey(String keyName) {
        deletedKeys.add(keyName);
    }

    @Override
    public AutoCloseable onChange(Consumer<TenantChange> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    public void change(TenantChange change) {
        List.copyOf(listeners).forEach(listener -> listener.accept(change));
    }

    private record NotSecret(boolean publishes, boolean manages) implements Permissions {
        static NotSecret of(List<String> texts) {
            return new NotSecret(
                    texts.stream().anyMatch(text -> text.matches("publishes=true|publish:.*")),
                    texts.stream().anyMatch(text -> text.matches("manages=true|manage:.*")));
        }

        @Override
        public List<String> texts() {
            return List.of("publishes=" + publishes, "manages=" + manages);
        }

        @Override
        public boolean mayConsumeIn(String group) {
            return true;
        }

        @Override
        public boolean mayPublish(String group, String queue) {
            return publishes && !queue.equals("secret");
        }

        @Override
        public boolean mayManage(String group, String queue) {
            return manages;
        }

        @Override
        public boolean mayManageKeys() {
            return false;
        }

        @Override
        public boolean mayPublishIn(String group) {
            return publishes;
        }

        @Override
        public boolean mayConsume(String group, String queue) {
            return !queue.equals("secret");
        }
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public boolean isMissingChanges() {
        return missingChanges;
    }

    @Override
    public boolean isCaughtUp() {
        return caughtUp;
    }
}
