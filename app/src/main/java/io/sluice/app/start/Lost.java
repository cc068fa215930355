package io.sluice.app.start;

/**
 * The data that the operator has declared as lost, with the flags of the node's start.
 * @param replicas whether the node has lost its logs, and must copy them from the other nodes ({@code --replace})
 * @param secret whether the cluster secret was lost, and a new one replaces it ({@code --new-secret})
 */
public record Lost(boolean replicas, boolean secret) {
    public static final Lost NOTHING = new Lost(/* replicas= */ false, /* secret= */ false);
}
