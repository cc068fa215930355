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
 * Everything that changes the control shard's state. A field that is null keeps its value, or takes its default where
 * the thing is new.
 */
public interface ControlCommand {
    /** What it does, for the audit log. */
    String action();

    /** What it is about, for the audit log. */
    String target();

    /** Whether it is an act of somebody though nothing changes here. */
    default boolean isAct() {
        return false;
    }

    /** The {@link io.sluice.protocol.FormatVersion} from which on all nodes can read it. */
    default int since() {
        return 1;
    }

    /**
     * Onboards or updates a tenant. Groups, queues and keys that are not named stay as they are.
     *
     * @param mustExist refused where the tenant does not exist
     * @param shardCount number of data shards, for the placement of new groups
     * @param account at random, for a tenant that is new; the next one that is free if another has it
     * @param owner empty to take it away, as {@code contact}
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
     * Adds a key. It is refused where the name is taken, unless it repeats that key with its supplied secret.
     *
     * @param signing null for a key that clients only show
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
     * Adds all of these keys, or none where one would be refused as by {@link AddKey}.
     *
     * @param hashes of their secrets, by their names
     * @param seeds as {@link KeySpec#seed}, for the keys whose secrets were supplied; null if there are none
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

    /** @param made whether all keys that were made with it are revoked, too, and those that were made with these */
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
     * Gives a key another secret; the one that it has stays valid for a while.
     *
     * @param hash of the new secret
     * @param oldValidMs 0: the old one ends at once
     * @param sealed the new secret of a signing key, encrypted; else null
     * @param supplied true if the caller chose the secret; else null, which is not logged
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
     * Ends one of a key's two secrets; the other one stays, for as long as the key.
     *
     * @param old whether the older one
     * @param id the secret that is meant, or 0 for whichever it is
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

    /** A secret is encrypted with another key of the cluster now; it is the same as before. @param id of the secret */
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

    /** @param ifVersion refuses the change of a queue whose definition has another version; null for any */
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
            /** Makes the queue or changes it. */
            PUT,
            /** Changes it; refused where there is none. */
            PATCH,
            /** Makes it; refused where there is one that this would change. */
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
     * Changes nothing here: it puts the purge on record and gives it a control index; the shard is asked afterwards.
     */
    record PurgeQueue(String tenant, String group, String queue) implements ControlCommand {
        @Override
        public boolean isAct() {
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

    /** Puts it on record that messages of a subscription are dropped, as {@link PurgeQueue}. @param delete or purge */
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
        public boolean isAct() {
            return true;
        }
    }

    /** Puts on record what somebody did elsewhere, for example with the messages of a queue. */
    record Note(String action, String target, String details) implements ControlCommand {
        @Override
        public boolean isAct() {
            return true;
        }
    }

    /**
     * Has a group go to another shard.
     *
     * @param shardCount number of data shards, where the control shard does not know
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

    /** The shard that a group was to leave said that the group stays. @param task of the move */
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

    /** Data shards confirmed these tasks. Not audited. */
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
     * @param options those that are named, by label, with their JSON values
     * @param labels those that are named; null removes one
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
     * @param hash of its secret. A generated one is used only if the name is new; a supplied one must be the key's
     * @param seed set if the caller supplied the secret. Its hash cannot be the {@link Key#seed} then, since an
     *     earlier key may have had the same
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
     * What makes a key a signing key.
     *
     * @param tenantId for which its secret was sealed
     * @param sealed the secret itself, encrypted
     */
    record SigningSpec(long tenantId, String accessKeyId, String group, String sealed) {}
}
