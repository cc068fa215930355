package io.sluice.log.api;

/**
 * The identity of one replica in its Raft group.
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
