package io.sluice.protocol;

/**
 * Counts the changes of what nodes write for each other: commands, control entries, state. A release writes something
 * new only once every node that may read it knows its version.
 */
public final class FormatVersion {
    /** The newest version that this release reads and writes. */
    public static final int NEWEST = 7;

    /** Ends each refusal of what the version in force lacks. Only a node itself knows whether it holds the version. */
    public static final String REMEDY =
            "finish the upgrade of all nodes, with `sluice version raise` if the version is held";

    private FormatVersion() {}
}
