package io.sluice.config;

import io.sluice.config.SluiceConfig.AdminSettings;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Locates the admin token that a node generates at its first start. */
public final class GeneratedToken {
    private GeneratedToken() {}

    public static Path file(Path data) {
        return data.resolve("admin.token");
    }

    /**
     * Returns whether {@code admin.tokenFile} names that token, which need not exist yet. This is common, since the
     * variable of the setting also tells commands where the token is.
     */
    public static boolean isNamedBy(AdminSettings admin, Path data) {
        try {
            return admin.token().isEmpty() && real(Path.of(admin.tokenFile())).equals(real(file(data)));
        } catch (InvalidPathException noPath) {
            return false;
        }
    }

    /** Resolves the links in the part of the path that exists. */
    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            Path parent = path.toAbsolutePath().getParent();
            return parent == null
                    ? path
                    : real(parent).resolve(path.getFileName()).normalize();
        }
    }
}
