package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand.EnterNode;
import org.jspecify.annotations.Nullable;

/**
 * Checks the cluster's secret of a starting node: each node must be able to decrypt what any other node encrypts.
 *
 * <p>To rotate the secret, an operator therefore adds the new key on all nodes, then makes it the first key, and
 * removes the old key last.
 */
final class SecretRules {
    private static final String FIELD = "cluster.secretKey";

    private SecretRules() {}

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
