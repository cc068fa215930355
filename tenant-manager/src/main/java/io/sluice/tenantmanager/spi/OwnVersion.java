package io.sluice.tenantmanager.spi;

import io.sluice.protocol.FormatVersion;
import java.io.IOException;

/**
 * The newest {@link FormatVersion} that this node lets its cluster use. The cluster uses a version only once all nodes
 * allow it. After an upgrade, a node may allow less than it can read (a <em>version hold</em>), so that a rollback
 * stays possible. Safe for any thread.
 */
public interface OwnVersion {
    /** The version of a node without a version hold. */
    OwnVersion NEWEST = new OwnVersion() {
        @Override
        public int allowed() {
            return FormatVersion.NEWEST;
        }

        @Override
        public void allow(int version) {}
    };

    /** The newest version that may be written to this node; it never falls. */
    int allowed();

    /** Allows that version from now on, also after a restart. Blocks. */
    void allow(int version) throws IOException;
}
