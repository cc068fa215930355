package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand.EnterNode;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a starting node whose copy of the cluster's secret does not match those of the other nodes. The secret is a
 * list of keys, of which the first encrypts and all decrypt. Each node must have the first key of every other node, so
 * that it can decrypt what they encrypt.
 *
 * <p>To rotate the secret, an operator therefore adds the new key on all nodes, then makes it the first key, and
 * removes the old key last.
 */
final class ClusterSecretRules {
    private static final String FIELD = "cluster.secretKey";

    private ClusterSecretRules() {}

    static @Nullable Refused check(ClusterMap map, EnterNode enter) {
        for (ClusterMap.Member member : map.members()) {
            boolean self = member.id().equals(enter.node());
            if (member.secretIds().isEmpty()) {
                continue;
            }
            if (!enter.secretIds().contains(member.secretIds().get(0))) {
                return Refused.conflict(
                        FIELD,
                        "the cluster's secret of node " + enter.node() + " lacks the key that "
                                + (self ? "it had before" : "node " + member.id() + " uses")
                                + ": bring back the file of cluster.secretKey, or copy it from another node;"
                                + " if it is lost on all nodes, start with --new-secret");
            }
            if (!self && !member.secretIds().contains(enter.secretIds().get(0))) {
                return Refused.conflict(
                        FIELD,
                        "node " + member.id() + " does not know the first key of the cluster's"
                                + " secret of node " + enter.node()
                                + ": add the new key at the end of the file on all nodes,"
                                + " restart them one after the other, and only then put it first");
            }
        }
        return null;
    }
}
