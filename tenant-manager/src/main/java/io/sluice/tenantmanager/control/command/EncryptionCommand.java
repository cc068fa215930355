package io.sluice.tenantmanager.control.command;

import io.sluice.tenantmanager.control.tenants.Encryption.WrappedKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that switch encryption at rest on or off, and that store tenants' storage keys. */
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
     * @param before the key that the tenant must currently have, so that a deposed leader cannot replace a key in use
     */
    record Wrapping(long tenantId, @Nullable WrappedKey before, WrappedKey after) {}
}
