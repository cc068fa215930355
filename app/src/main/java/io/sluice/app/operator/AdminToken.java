package io.sluice.app.operator;

import io.sluice.app.folder.StoredSecret;
import io.sluice.config.TextFiles;
import java.io.IOException;
import java.nio.file.Path;

/** The operator's token. Immutable; never printed. Safe for any thread. */
public final class AdminToken {
    private final String token;

    private AdminToken(String token) {
        this.token = token;
    }

    /** The one configured, else the one in {@code admin.token}, which is made if there is none. */
    public static AdminToken of(String configured, Path data) throws IOException {
        if (!configured.isEmpty()) {
            return new AdminToken(configured);
        }
        Path file = data.resolve("admin.token");
        StoredSecret.provide(file, "sla_");
        return new AdminToken(TextFiles.read(file).strip());
    }

    /** The token itself, for the part that compares it. */
    public String reveal() {
        return token;
    }
}
