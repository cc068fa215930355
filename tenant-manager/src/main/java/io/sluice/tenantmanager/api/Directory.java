package io.sluice.tenantmanager.api;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients, and looks up tenants with their queue groups and queues, from this node's memory. The gateway
 * and the protocol adapters call it while they serve requests.
 *
 * <p>Its data comes from this node's replica of the <em>control shard</em>, the Raft log that stores all definitions.
 * It has an immutable view of each tenant, which is replaced whenever the tenant changes. A group or queue appears once
 * the <em>data shard</em> that stores its messages has confirmed its creation. No method blocks. Safe for any thread.
 */
public interface Directory {
    /** The error text that clients get while {@link #isMissingChanges} is true. */
    String MISSING_CHANGES =
            "this node has missed changes of tenants and keys, and serves no clients: try another node";

    /**
     * Checks a credential. For an API key or a signature, the duration does not reveal whether the tenant or the key
     * exists. A refusal has a code such as {@code UNAUTHENTICATED}, {@code TENANT_SUSPENDED} or {@code UNAVAILABLE}.
     */
    AuthResult authenticate(Credential credential);

    /**
     * Returns the id of the tenant if the credential is one of its API keys, and otherwise 0. It serves to tell clients
     * apart before they are authenticated. It is not a login, and a wrong key is not reported.
     */
    default long tenantOf(Credential.Key shown) {
        return authenticate(shown) instanceof AuthResult.Granted granted
                ? granted.principal().tenantId()
                : 0;
    }

    /**
     * Returns whether a secret of the signing key made the signature. It is for the requests of a client that has
     * already logged in with this key, so it need not hide whether the key exists.
     */
    default boolean verifies(Credential.Hmac shown) {
        return authenticate(shown) instanceof AuthResult.Granted;
    }

    /** Returns the current view of a tenant, or null if it is deleted. */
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

    /**
     * Returns the signing key with this access key id, or null. The caller can then refuse an unknown id before it
     * reads the body.
     */
    @Nullable
    KnownKey signingKey(String accessKeyId);

    /**
     * Returns the {@link io.sluice.protocol.FormatVersion} that all nodes allow. A gateway offers a feature or a
     * protocol only from the version that introduced it, because a client may continue on any node.
     */
    default int version() {
        return 1;
    }

    /**
     * Returns whether the cluster already had a feature of format 7 or later when the tenant was created. An older
     * tenant keeps the behaviour that its programs may rely on.
     */
    default boolean wasCreatedWith(long tenantId, FormatFeature feature) {
        return false;
    }

    /**
     * Returns whether another node applied a change of the control shard ten seconds ago that this node still lacks.
     * That change may have revoked any login, so the caller must close all client sessions.
     */
    default boolean isMissingChanges() {
        return false;
    }

    /**
     * Returns false until a starting node has found the control shard's leader. Afterwards the node may still be
     * applying the changes that it missed.
     */
    default boolean isCaughtUp() {
        return true;
    }

    /** Returns whether the login used the old or the new secret of an API key that is being rotated now. */
    default SecretAge secretAge(AuthResult.Granted login) {
        return SecretAge.ONLY;
    }

    /** Returns whether the tenant now has an API key of this name, or a login rule that uses it as its key name. */
    boolean hasKey(long tenantId, String keyName);

    /**
     * Registers a listener, which is called after each change has become visible here. It runs on the control shard's
     * apply thread, so it must be quick and move longer work to its own context. Closing the result removes the
     * listener.
     */
    AutoCloseable onChange(Consumer<TenantChange> listener);

    /** Returns whether the group is certainly deleted, as opposed to not yet known on this node. */
    default boolean wasDeleted(long tenantId, long groupId) {
        return false;
    }

    /**
     * Returns whether the queue or its group is soft-deleted, which means that it can still be undeleted. The results
     * of transactions for such a queue are postponed. Always false until the cluster enables {@code KEPT_RESULTS}.
     */
    default boolean isKept(long groupId, long queueId) {
        return false;
    }

    /** Whether the tenant has compression. It may also be a tenant that is being imported, or is soft-deleted. */
    default boolean compresses(long tenantId) {
        TenantView tenant = tenant(tenantId);
        return tenant != null && tenant.compresses();
    }

    /** Returns the ids of the tenants that have links, which copy another tenant's stream; see {@link LinkView}. */
    default List<Long> tenantsWithLinks() {
        return List.of();
    }

    /** Returns the links that copy into the tenant's queues. */
    default List<LinkView> links(long readerId) {
        return List.of();
    }

    /** Returns the tenant's link with this id, or null. */
    default @Nullable LinkView link(long readerId, long linkId) {
        return null;
    }

    /** Returns a counter that increases after each change of a tenant. */
    default long changeCount() {
        return 0;
    }

    /**
     * Returns the groups that are assigned to a shard on disk or in memory, including those that the shard has yet to
     * confirm. It scans all tenants.
     */
    default List<GroupDefinition> groupsIn(int shard) {
        return List.of();
    }

    /** Returns whether the shard has more than one replica. */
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
