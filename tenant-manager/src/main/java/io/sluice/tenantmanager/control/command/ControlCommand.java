package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command of the control log, the Raft log that stores tenants, API keys, queue definitions and the cluster's nodes.
 * While the cluster runs, every change of these is such a command. In a command that creates or changes an object, a
 * null field leaves the current value unchanged, or gives a new object the default.
 *
 * <p>Commands are stored as JSON, so the names of their components must not change.
 */
public interface ControlCommand {
    /** Returns the name of the action, for the audit log. */
    String action();

    /** Returns the name of the affected object, for the audit log. */
    String target();

    /**
     * Returns whether the command records an action outside the control state. It is then audited as done, although it
     * changes nothing here.
     */
    default boolean isExternalAction() {
        return false;
    }

    /** Returns the first {@link io.sluice.protocol.FormatVersion} in which all nodes can read the command. */
    default int since() {
        return 1;
    }

    /**
     * Creates or updates a tenant. Groups, queues and API keys that it does not name stay unchanged.
     *
     * @param mustExist whether the command is refused if the tenant does not exist
     * @param shardCount the number of data shards, for placing new groups
     * @param account a random account number for a new tenant; if that is taken, the tenant gets the next free one
     * @param owner empty removes the owner; the same applies to {@code contact}
     */
    record PutTenant(
            String tenant,
            @Nullable String displayName,
            @Nullable String plan,
            LimitPatch limits,
            @Nullable Integer weight,
            List<GroupSpec> groups,
            List<KeySpec> keys,
            boolean mustExist,
            int shardCount,
            long account,
            @Nullable String owner,
            @Nullable String contact)
            implements ControlCommand {
        public boolean namesOwnership() {
            return owner != null || contact != null;
        }

        @Override
        public int since() {
            return IntStream.of(
                            limits.since(),
                            namesOwnership() ? FormatFeature.TENANT_OWNERS.since() : 1,
                            groups.stream().mapToInt(GroupSpec::since).max().orElse(1),
                            keys.stream().mapToInt(KeySpec::since).max().orElse(1))
                    .max()
                    .orElseThrow();
        }

        @Override
        public String action() {
            return mustExist ? "patch tenant" : "put tenant";
        }

        @Override
        public String target() {
            return tenant;
        }
    }

    record SuspendTenant(String tenant, boolean suspended) implements ControlCommand {
        @Override
        public String action() {
            return suspended ? "suspend tenant" : "resume tenant";
        }

        @Override
        public String target() {
            return tenant;
        }
    }

    record DeleteTenant(String tenant) implements ControlCommand {
        @Override
        public String action() {
            return "delete tenant";
        }

        @Override
        public String target() {
            return tenant;
        }
    }

    /**
     * Adds an API key. It is refused if the name is taken, unless it repeats that key with the same supplied secret.
     *
     * @param signing null unless the key is a signing key
     */
    record AddKey(String tenant, KeySpec key, @Nullable SigningSpec signing) implements ControlCommand {
        @Override
        public int since() {
            return key.since();
        }

        @Override
        public String action() {
            return "make key";
        }

        @Override
        public String target() {
            return tenant + ":" + key.name();
        }
    }

    /**
     * Adds device keys: all of them, or none if {@link AddKey} would refuse one.
     *
     * @param hashes the hash of each key's secret, by the key's name
     * @param seeds the {@link KeySpec#seed} of each key whose secret was supplied; null if there are none
     */
    record AddDeviceKeys(
            String tenant,
            List<String> permissions,
            Map<String, String> hashes,
            @Nullable Map<String, String> seeds) implements ControlCommand {
        public AddDeviceKeys {
            permissions = List.copyOf(permissions);
            hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
            seeds = seeds == null || seeds.isEmpty() ? null : Collections.unmodifiableSortedMap(new TreeMap<>(seeds));
        }

        public AddDeviceKeys(String tenant, List<String> permissions, Map<String, String> hashes) {
            this(tenant, permissions, hashes, null);
        }

        public KeySpec spec(String name, String hash) {
            return new KeySpec(name, hash, permissions, null, seeds == null ? null : seeds.get(name));
        }

        @Override
        public int since() {
            return (seeds == null ? FormatFeature.DEVICE_KEYS : FormatFeature.SUPPLIED_SECRETS).since();
        }

        @Override
        public String action() {
            return "make device keys";
        }

        @Override
        public String target() {
            return tenant;
        }
    }

    /** Revokes a key if it has expired. */
    record ExpireKey(String tenant, String key) implements ControlCommand {
        @Override
        public String action() {
            return "expire key";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /**
     * Revokes an API key permanently.
     *
     * @param made whether the keys that were created with it are revoked too, transitively
     */
    record RevokeKey(String tenant, String key, boolean made) implements ControlCommand {
        @Override
        public String action() {
            return "revoke key";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /**
     * Gives an API key a new secret. The current secret stays valid for a limited time.
     *
     * @param hash the hash of the new secret
     * @param oldValidMs how long the current secret stays valid; 0 ends it at once
     * @param sealed the encrypted new secret of a signing key; otherwise null
     * @param supplied true if the caller chose the secret; otherwise null, which is not logged
     */
    record RotateKey(
            String tenant,
            String key,
            String hash,
            long oldValidMs,
            @Nullable String sealed,
            @Nullable Boolean supplied)
            implements ControlCommand {
        public RotateKey(String tenant, String key, String hash, long oldValidMs, @Nullable String sealed) {
            this(tenant, key, hash, oldValidMs, sealed, null);
        }

        @Override
        public int since() {
            return supplied == null ? 1 : FormatFeature.SUPPLIED_SECRETS.since();
        }

        @Override
        public String action() {
            return "rotate key";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /**
     * Ends one of an API key's two secrets. The other one then stays valid as long as the key.
     *
     * @param old whether the older secret ends
     * @param id the id that this secret must have, or 0 for any
     */
    record EndSecret(String tenant, String key, boolean old, long id) implements ControlCommand {
        @Override
        public String action() {
            return "end secret";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    /**
     * Stores an unchanged signing secret, encrypted with another key of the cluster's secret.
     *
     * @param id the secret's id
     */
    record SealSecret(String tenant, String key, long id, String sealed) implements ControlCommand {
        @Override
        public String action() {
            return "seal secret";
        }

        @Override
        public String target() {
            return tenant + ":" + key;
        }
    }

    record PutGroup(String tenant, GroupSpec group, boolean mustExist, int shardCount) implements ControlCommand {
        @Override
        public int since() {
            return group.since();
        }

        @Override
        public String action() {
            return mustExist ? "patch group" : "put group";
        }

        @Override
        public String target() {
            return tenant + ":" + group.name();
        }
    }

    record DeleteGroup(String tenant, String group) implements ControlCommand {
        @Override
        public String action() {
            return "delete group";
        }

        @Override
        public String target() {
            return tenant + ":" + group;
        }
    }

    /**
     * Creates or changes a queue.
     *
     * @param ifVersion the version that an existing queue must have; null for any
     */
    record PutQueue(
            String tenant,
            String group,
            QueueSpec queue,
            Mode mode,
            @Nullable Long ifVersion) implements ControlCommand {
        public PutQueue(String tenant, String group, QueueSpec queue, Mode mode) {
            this(tenant, group, queue, mode, null);
        }

        /** The names are in the log. */
        public enum Mode {
            /** Creates the queue, or changes it. */
            PUT,
            /** Changes the queue; refused if it does not exist. */
            PATCH,
            /** Creates the queue; refused if it exists with other settings. */
            CREATE
        }

        @Override
        public int since() {
            return Math.max(queue.since(), ifVersion == null ? 1 : FormatFeature.KAFKA.since());
        }

        @Override
        public String action() {
            return mode.name().toLowerCase(Locale.ROOT) + " queue";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue.name();
        }
    }

    record DeleteQueue(String tenant, String group, String queue) implements ControlCommand {
        @Override
        public String action() {
            return "delete queue";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue;
        }
    }

    /**
     * Records a purge in the audit log. The node that appended this command then sends the purge to the data shard,
     * with this entry's log index as its id.
     */
    record PurgeQueue(String tenant, String group, String queue) implements ControlCommand {
        @Override
        public boolean isExternalAction() {
            return true;
        }

        @Override
        public String action() {
            return "purge queue";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue;
        }
    }

    /**
     * Records that a subscription is purged or deleted, like {@link PurgeQueue}.
     *
     * @param delete false for a purge
     */
    record DropSubscription(String tenant, String group, String queue, String subscription, boolean delete)
            implements ControlCommand {
        @Override
        public String action() {
            return delete ? "delete subscription" : "purge subscription";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue + "/" + subscription;
        }

        @Override
        public boolean isExternalAction() {
            return true;
        }
    }

    /**
     * Records an action in the audit log that happened outside the control state, for example to a queue's messages.
     */
    record Note(String action, String target, String details) implements ControlCommand {
        @Override
        public boolean isExternalAction() {
            return true;
        }
    }

    /**
     * Starts the move of a group to another shard.
     *
     * @param shardCount the number of data shards; used only if the cluster map has none
     */
    record MoveGroup(String tenant, String group, int shard, int shardCount) implements ControlCommand {
        @Override
        public String action() {
            return "move group";
        }

        @Override
        public String target() {
            return tenant + ":" + group;
        }
    }

    /**
     * Cancels a group's move after its current shard has reported that the move failed.
     *
     * @param task the id of the move's task
     */
    record CallOffMove(long task, String tenant, String group, String reason) implements ControlCommand {
        @Override
        public String action() {
            return "call off move";
        }

        @Override
        public String target() {
            return tenant + ":" + group;
        }
    }

    record PutPlan(String plan, LimitPatch limits) implements ControlCommand {
        @Override
        public int since() {
            return limits.since();
        }

        @Override
        public String action() {
            return "put plan";
        }

        @Override
        public String target() {
            return plan;
        }
    }

    /** Reports that data shards have carried out these {@code ShardTask}s, which removes them. It is not audited. */
    record ConfirmTasks(List<Long> tasks) implements ControlCommand {
        @Override
        public String action() {
            return "confirm";
        }

        @Override
        public String target() {
            return "";
        }
    }

    record GroupSpec(
            String name,
            @Nullable GroupForm form,
            List<QueueSpec> queues,
            @Nullable GroupStorage storage) {
        public GroupSpec(String name, @Nullable GroupForm form, List<QueueSpec> queues) {
            this(name, form, queues, null);
        }

        int since() {
            int since = form == null ? 1 : form.since();
            since = storage == null ? since : Math.max(since, FormatFeature.MEMORY_GROUPS.since());
            for (QueueSpec queue : queues) {
                since = Math.max(since, queue.since());
            }
            return since;
        }
    }

    /**
     * The requested settings of a queue.
     *
     * @param options the options to set, by label, with their JSON values
     * @param labels the labels to set; a null value removes one
     */
    record QueueSpec(String name, Map<String, Object> options, Map<String, @Nullable String> labels) {
        /** @throws IllegalArgumentException for an option or a value that this release does not know */
        public QueueSpec {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
            var unused = QueueOptions.DEFAULT.with(options);
        }

        int since() {
            return Math.max(
                    QueueOptions.since(options.keySet()),
                    QueueOptions.DEFAULT.with(options).since());
        }
    }

    /**
     * The requested settings of an API key.
     *
     * @param hash the hash of its secret. If a key of this name exists, a generated secret is ignored, and a supplied
     *     one must match that key's
     * @param seed set if the caller supplied the secret. The hash cannot serve as the {@link Key#seed} then, because an
     *     earlier key may have had the same secret
     */
    record KeySpec(
            String name,
            String hash,
            List<String> permissions,
            Key.@Nullable Expiry expiry,
            @Nullable String seed) {
        public KeySpec(String name, String hash, List<String> permissions, Key.@Nullable Expiry expiry) {
            this(name, hash, permissions, expiry, null);
        }

        public KeySpec(String name, String hash, List<String> permissions) {
            this(name, hash, permissions, null);
        }

        public boolean isSupplied() {
            return seed != null;
        }

        int since() {
            return isSupplied() ? FormatFeature.SUPPLIED_SECRETS.since() : 1;
        }
    }

    /**
     * The additional settings of a signing key.
     *
     * @param tenantId the tenant for which the secret was encrypted
     * @param sealed the encrypted secret
     */
    record SigningSpec(long tenantId, String accessKeyId, String group, String sealed) {}
}
