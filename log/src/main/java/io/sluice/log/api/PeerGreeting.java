package io.sluice.log.api;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The identity that a node sends first on each connection to another node, on the ports of Raft, the event bus and
 * Hazelcast. The receiver compares it with its own identity, and refuses a connection that was meant for another node.
 *
 * <p>An IP address can pass to another node at any time, even to a node of another cluster. Clusters often have the
 * same name and the same node ids, so the receiver also compares the ids of the cluster secret's keys. This guards
 * against mistakes, whereas TLS guards against attackers. Releases older than format version 7 neither send nor check a
 * greeting. Immutable.
 *
 * @param secretIds the ids of the keys in the cluster secret. Two nodes of a cluster have at least one in common
 */
public record PeerGreeting(String cluster, String node, List<String> secretIds) {
    /** Replaces the id of the called node if the caller accepts any node of the cluster. */
    public static final String ANY_NODE = "";

    private static final int MAX_SHOWN_CHARS = 400;
    private static final int FIELD_COUNT = 4;

    public PeerGreeting {
        secretIds = List.copyOf(secretIds);
    }

    /** Returns the text to send: one line for each field. A later release may add lines. */
    public String to(String calledNode) {
        return String.join("\n", calledNode, node, String.join(",", secretIds), shown(cluster));
    }

    /**
     * Checks the greeting of another node.
     *
     * @return why this node refuses the connection, in words that fit the logs of both nodes; empty if it accepts it
     */
    public String refusal(String greeting) {
        String[] fields = greeting.split("\n", FIELD_COUNT + 1);
        if (fields.length < FIELD_COUNT) {
            return "node " + node + " got a greeting that it cannot read";
        }
        String caller = shown(fields[1]);
        String remedy = ". A name may still have its earlier address. If this lasts, check cluster.nodes";
        if (!fields[3].equals(shown(cluster))) {
            return "node %s of cluster \"%s\" has reached node %s of cluster \"%s\"%s and cluster.name"
                    .formatted(caller, shown(fields[3]), node, cluster, remedy);
        }
        if (!fields[2].isEmpty()
                && !secretIds.isEmpty()
                && Collections.disjoint(secretIds, Arrays.asList(fields[2].split(",")))) {
            return ("node %s has reached a node %s with another cluster secret%s. Nodes of one cluster need the same"
                            + " file in cluster.secretKey")
                    .formatted(caller, node, remedy);
        }
        return fields[0].equals(ANY_NODE) ? "" : misdirection("node " + caller, fields[0]);
    }

    /**
     * Returns why this node refuses a connection that was meant for {@code calledNode}, or an empty string if this is
     * that node.
     */
    public String misdirection(String caller, String calledNode) {
        return calledNode.equals(node)
                ? ""
                : "%s has called node %s, but has reached node %s. A name may still have its earlier address. If this"
                                .formatted(caller, shown(calledNode), node)
                        + " lasts, check cluster.nodes";
    }

    /** Truncates a text from another node and replaces its control characters, so that it is safe to log. */
    public static String shown(String text) {
        return text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARS)).replaceAll("\\p{Cc}", "?");
    }
}
