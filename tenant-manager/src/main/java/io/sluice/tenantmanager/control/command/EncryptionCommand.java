package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.tenants.Encryption.WrappedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control commands that switch encryption at rest on or off, and that store tenants' storage keys. A <em>storage
 * key</em> encrypts one tenant's messages, and is stored <em>wrapped</em> (encrypted) with the cluster's secret.
 */
public sealed interface EncryptionCommand extends ControlCommand {
    @Override
    default int since() {
        return 3;
    }

    @Override
    default String target() {
        return "cluster";
    }

    /** Sets whether new message bodies are encrypted. */
    record SetEncryption(boolean enabled) implements EncryptionCommand {
        @Override
        public String action() {
            return "set encryption";
        }
    }

    /** Stores new storage keys, or existing ones that were wrapped with another key of the cluster's secret. */
    record WrapKeys(List<Wrapping> keys) implements EncryptionCommand {
        @Override
        public String action() {
            return "wrap storage keys";
        }
    }

    /**
     * One tenant's newly wrapped key.
     *
     * @param before the key that the tenant must currently have, or null for none. Otherwise the wrapping is ignored,
     *     so that a deposed leader cannot replace a key that is in use
     */
    record Wrapping(long tenantId, @Nullable WrappedKey before, WrappedKey after) {}
}
