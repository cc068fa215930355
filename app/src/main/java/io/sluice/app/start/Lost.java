package io.sluice.app.start;

/**
 * What the operator says that a node has lost.
 *
 * @param replicas its logs, which come back from the other nodes
 * @param secret what the nodes of the cluster share: there is another one now
 */
public record Lost(boolean replicas, boolean secret) {
    public static final Lost NOTHING = new Lost(false, false);
}
