package io.sluice.app.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/** A file of one random secret, which only its owner may read. */
public final class StoredSecret {
    private static final int RANDOM_BYTES = 32;

    private StoredSecret() {}

    /** Makes the file if there is none. @param prefix by which people and scanners know the kind of secret */
    public static void provide(Path file, String prefix) throws IOException {
        if (!Files.exists(file)) {
            byte[] random = new byte[RANDOM_BYTES];
            new SecureRandom().nextBytes(random);
            DurableFile.write(
                    file, prefix + Base64.getUrlEncoder().withoutPadding().encodeToString(random) + "\n");
        }
    }
}
