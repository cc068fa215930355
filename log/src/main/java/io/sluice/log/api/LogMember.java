package io.sluice.log.api;

/**
 * The identity of one replica in its Raft group. A replica that has lost its data must not vote under its old identity,
 * so the identity has an <em>incarnation</em> number besides the node's id.
 *
 * @param node the id of the replica's node
 * @param incarnation 1 for a replica that took part in forming the log; a replica that joins later, or has lost its
 *     data, has a higher number
 */
public record LogMember(String node, int incarnation) {
    @Override
    public String toString() {
        return incarnation == 1 ? node : node + "#" + incarnation;
    }
}
