package io.sluice.tenantmanager.directory;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.GroupDefinition;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the {@link TenantDirectory} caches for one tenant: its stored record, the view that sessions read, and its
 * signing keys (API keys for signed requests) with their decrypted secrets. Immutable.
 */
record TenantEntry(TenantRecord tenant, TenantView view, List<Signer> signers) {
    private static final Logger LOG = LoggerFactory.getLogger(TenantEntry.class);

    /**
     * A signing key.
     *
     * @param secrets its decrypted secret, or two of them while it is rotated
     */
    record Signer(String accessKeyId, KnownKey known, List<Signatures.Secret> secrets) {}

    static TenantEntry of(TenantRecord tenant, LimitSettings effective, SigningSecrets sealed) {
        Map<String, GroupView> groups = new LinkedHashMap<>();
        for (GroupRecord group : tenant.groups().values()) {
            if (group.ready()) {
                groups.put(group.name(), view(tenant, group));
            }
        }

        List<Signer> signers = new ArrayList<>();
        String account = Long.toString(tenant.account());
        for (Key key : tenant.keyTable().signing()) {
            Principal principal = SecretIndex.principal(tenant, key);
            Key.Signing signing = key.signing();
            if (signing != null) {
                signers.add(signer(principal, account, key, signing, sealed));
            }
        }
        TenantView view = new TenantView(
                tenant.id(),
                tenant.name(),
                account,
                tenant.suspended(),
                tenant.weight(),
                effective.toLimits(),
                Collections.unmodifiableMap(groups),
                effective.toScopedLimits());
        return new TenantEntry(tenant, view, List.copyOf(signers));
    }

    private static Signer signer(
            Principal principal, String account, Key key, Key.Signing signing, SigningSecrets sealed) {
        List<Signatures.Secret> secrets = new ArrayList<>();
        key.secrets().forEach(secret -> {
            String text = sealed.open(principal.tenantId(), signing.accessKeyId(), String.valueOf(secret.sealed()));
            if (text == null) {
                LOG.warn(
                        "signing key {} of tenant {} cannot be used: the cluster secret lacks the key that"
                                + " encrypted it; add that key to cluster.secretKey again, or rotate the signing key",
                        principal.keyName(),
                        principal.tenant());
            } else {
                secrets.add(new Signatures.Secret(text, new AuthResult.Granted(principal, secret.id(), key.seed())));
            }
        });
        return new Signer(
                signing.accessKeyId(), new KnownKey(principal, account, signing.group()), List.copyOf(secrets));
    }

    /**
     * Builds the view of a group. It omits the queues that their shard has not confirmed yet, because they cannot be
     * used.
     */
    private static GroupView view(TenantRecord tenant, GroupRecord group) {
        Map<String, QueueView> queues = new LinkedHashMap<>();
        List<GroupRecord> siblings = IntStream.range(1, Partitions.MAX_COUNT)
                .mapToObj(partition -> tenant.groups().get(Partitions.group(group.name(), partition)))
                .takeWhile(Objects::nonNull)
                .toList();
        for (QueueRecord queue : group.queues().values()) {
            int count = group.isSibling() ? queue.partitions() : readyPartitions(siblings, queue);
            if (queue.ready() && count > 0) {
                QueueOptions options = count == queue.partitions()
                        ? queue.options()
                        : queue.options().with(QueueOption.PARTITIONS, (long) count);
                queues.put(
                        queue.name(),
                        new QueueView(
                                queue.id(), options, queue.labels(), queue.lastingId(tenant.id()), queue.version()));
            }
        }
        return new GroupView(
                group.id(), group.name(), group.form(), group.shard(), Collections.unmodifiableMap(queues));
    }

    /**
     * Returns how many partitions of a queue are usable. Partitions that were created by one command become usable
     * together, once their shards have confirmed all of them. Otherwise the count would grow in steps, and each step
     * would map message keys to other partitions.
     */
    private static int readyPartitions(List<GroupRecord> siblings, QueueRecord first) {
        int earlierCount = 0;
        long madeAt = ControlState.indexOf(first.id());
        for (int partition = 1; partition < first.partitions(); partition++) {
            GroupRecord sibling = siblings.get(partition - 1);
            QueueRecord queue = Objects.requireNonNull(sibling.queues().get(first.name()));
            if (ControlState.indexOf(queue.id()) != madeAt) {
                earlierCount = partition;
                madeAt = ControlState.indexOf(queue.id());
            }
            if (!sibling.ready() || !queue.ready()) {
                return earlierCount;
            }
        }
        return first.partitions();
    }

    Stream<GroupDefinition> groupsIn(int shard) {
        return tenant.groups().values().stream()
                .filter(group -> group.shard() == shard)
                .map(this::definition);
    }

    private GroupDefinition definition(GroupRecord group) {
        List<GroupDefinition.DefinedQueue> queues = new ArrayList<>();
        for (QueueRecord queue : group.queues().values()) {
            QueueRecord dead = group.queues().get(queue.deadLetterQueue());
            queues.add(new GroupDefinition.DefinedQueue(
                    queue.revision(), queue.id(), dead == null ? 0 : dead.id(), queue.name(), queue.options()));
        }
        return new GroupDefinition(tenant.id(), tenant.name(), group.id(), group.name(), group.form(), queues);
    }
}
