package io.sluice.tenantmanager.api;

import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of tenants, from local memory: an immutable picture of each tenant, which a change of the
 * control shard replaces as a whole. Groups and queues appear once their data shard confirmed them. Never blocks; safe
 * for any thread.
 */
public interface Directory {
    /** What clients are told while {@link #isOutdated}. */
    String OUTDATED = "this node has missed changes of tenants and keys, and serves no clients: try another node";

    /**
     * Checks a credential, in constant time whatever the tenant. Returns the principal, or why there is none
     * ({@code UNAUTHENTICATED}, {@code TENANT_SUSPENDED}, {@code UNAVAILABLE}).
     */
    AuthResult authenticate(Credential credential);

    /**
     * Id of the tenant if that is one of its keys, else 0. For whoever has to tell clients apart before they are
     * answered: it is no login, and nobody hears of a wrong key.
     */
    default long tenantOf(Credential.Key shown) {
        return authenticate(shown) instanceof AuthResult.Granted granted
                ? granted.principal().tenantId()
                : 0;
    }

    /**
     * Returns whether a secret of the key has made the signature. It is for the requests of a client that has logged in
     * with this key. So it is no login, and need not hide whether the key exists.
     */
    default boolean verifies(Credential.Hmac shown) {
        return authenticate(shown) instanceof AuthResult.Granted;
    }

    /** The tenant by its id as it is now, or null once it is deleted. */
    @Nullable
    TenantView tenant(long tenantId);

    /** The tenant by its name, or null. */
    @Nullable
    TenantView tenant(String name);

    /** Returns the defined queues of a group by name, or an empty map if the tenant or the group does not exist. */
    default Map<String, QueueView> queuesOf(long tenantId, String group) {
        TenantView tenant = tenant(tenantId);
        return tenant == null ? Map.of() : tenant.queuesOf(group);
    }

    /** Returns the definition of a queue, or null if the queue is temporary or does not exist. */
    default @Nullable QueueView queue(long tenantId, QueueAddress address) {
        return queuesOf(tenantId, address.group()).get(address.queue());
    }

    /** The signing key with that access key id, or null; so a request of nobody need not be read to its end. */
    @Nullable
    KnownKey signingKey(String accessKeyId);

    /**
     * The {@link io.sluice.protocol.FormatVersion} that all nodes allow. A gateway offers a feature or a protocol only
     * from the version on that brought it, since a client may continue on any node.
     */
    default int version() {
        return 1;
    }

    /**
     * Whether this node has lacked a change for ten seconds that another node has. Any login may have been revoked, so
     * all sessions must end.
     */
    default boolean isOutdated() {
        return false;
    }

    /** False until a starting node has heard of a leader. It may then still be applying the changes that it missed. */
    default boolean isCaughtUp() {
        return true;
    }

    /** Which secret of its key that login has used, as the key is now. */
    default SecretAge secretAge(AuthResult.Granted login) {
        return SecretAge.ONLY;
    }

    /** Whether the tenant has a key of this name now. */
    boolean hasKey(long tenantId, String keyName);

    /**
     * Called for every change after it is visible here, on the control shard's apply thread: must be quick (hop to your
     * own context). Returns a way to stop.
     */
    AutoCloseable onChange(Consumer<TenantChange> listener);

    /** Whether the group is gone for certain, and not just unknown to this node so far. */
    default boolean wasDeleted(long tenantId, long groupId) {
        return false;
    }

    /** Whether the queue, or its group, is deleted and may return, so that results wait for it. */
    default boolean isKept(long groupId, long queueId) {
        return false;
    }

    /** Whether the tenant has compression. It may also be a tenant that is being imported, or is soft-deleted. */
    default boolean compresses(long tenantId) {
        TenantView tenant = tenant(tenantId);
        return tenant != null && tenant.compresses();
    }

    /** Returns the ids of the tenants that have links. */
    default List<Long> tenantsWithLinks() {
        return List.of();
    }

    /** Returns the links that copy into the tenant's queues. */
    default List<LinkView> links(long readerId) {
        return List.of();
    }

    /** Returns one of these links, or null. */
    default @Nullable LinkView link(long readerId, long linkId) {
        return null;
    }

    /** Rises after each change of a tenant. */
    default long changeCount() {
        return 0;
    }

    /** The groups of a shard or memory shard, also those that it has not confirmed yet. Goes through all tenants. */
    default List<GroupDefinition> groupsIn(int shard) {
        return List.of();
    }

    /** Whether several nodes hold the shard. */
    default boolean isReplicated(int shard) {
        return false;
    }

    /** Whether this directory has all changes up to that entry of the control log. */
    default boolean hasApplied(long controlIndex) {
        return true;
    }

    /** Ids of the groups that are being moved out of a shard or memory shard. */
    default Set<Long> groupsLeaving(int shard) {
        return Set.of();
    }
}
