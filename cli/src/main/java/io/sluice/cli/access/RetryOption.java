package io.sluice.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.terminal.CliException;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Lets a command that generates a secret continue an earlier run whose outcome is unknown. */
public final class RetryOption {
    private static final int TOKEN_BYTES = 20;
    private static final String REMEDY = "to get its secret, run the same command with --retry-token ";

    @Option(
            names = "--retry-token",
            paramLabel = "TOKEN",
            description = "repeat the run whose error named this token, and show its secret")
    private @Nullable String given;

    /** Returns a retry token for a new request. */
    public static String newToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** See {@link AdminApi#generate}. */
    public JsonNode send(AdminApi api, String method, String path, JsonNode body) {
        String token = token();
        return api.generate(method, path, body, token, REMEDY + token);
    }

    /** For a request that a cluster before format 7 would apply twice if its repetition came at once. */
    public JsonNode postOnce(AdminApi api, String path, JsonNode body) {
        String token = token();
        return api.generate("POST", path, body, token, REMEDY + token, /* maxAttempts= */ 1);
    }

    private String token() {
        if (given != null && !given.matches("[\\w-]+")) {
            throw CliException.usage("--retry-token: give the token that the error of the earlier run named");
        }
        return given == null ? newToken() : given;
    }
}
