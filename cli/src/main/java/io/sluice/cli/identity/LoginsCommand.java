package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which JWTs and certificates log in to a tenant. */
@Command(name = "logins", description = "Let clients log in with a JWT or a certificate.")
public final class LoginsCommand extends CommandGroup {
    @Command(description = "Show the issuer, the certificate authorities, the rules and the revocations.")
    void get(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        admin.printer().print(admin.api().get(path(admin.tenant(tenant))));
    }

    @Command(description = "Replace the login settings. The revocations stay, unless the file lists revocations.")
    void put(
            @Mixin AdminOptions admin,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant,
            @Option(
                            names = "--file",
                            required = true,
                            description = "a JSON file in the format that `get --json` prints")
                    Path file,
            @Option(names = "--ca", paramLabel = "PEM", description = "file whose text becomes the field ca") @Nullable
                    Path ca,
            @Option(names = "--jwks", paramLabel = "FILE", description = "file whose text becomes the field jwt.jwks")
                    @Nullable
                    Path jwks,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        ObjectNode body = StrictJson.file("--file", file);
        if (ca != null) {
            body.put("ca", authorities(ca));
        }
        if (jwks != null) {
            if (!(body.get("jwt") instanceof ObjectNode jwt)) {
                throw CliException.usage("--jwks: " + file + " needs a field jwt with issuer and audience");
            }
            jwt.put("jwks", StrictJson.file("--jwks", jwks).toString());
        }
        admin.printer().print(admin.api().put(path(admin.tenant(tenant)) + ChangeOptions.query(dryRun), body));
    }

    @Command(description = "Reject the JWTs and certificates that have a given claim, and close their connections.")
    void revoke(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] CLAIM=VALUE", hideParamSyntax = true)
                    List<String> words) {
        TenantItem claim = admin.item(words);
        ObjectNode body = AdminApi.JSON.createObjectNode().put("claim", claim.name());
        admin.done(admin.api().post(path(claim.tenant()) + "/revoke", body), "revoked " + claim.name());
    }

    private static String authorities(Path file) {
        try {
            String pem = TextFiles.read(file);
            if (pem.contains("PRIVATE KEY")) {
                throw new CliException("--ca: " + file + " contains a private key: give the certificates only");
            }
            return pem;
        } catch (IOException e) {
            throw new CliException("--ca: " + file + " cannot be read (" + e + "): give a PEM file");
        }
    }

    private static String path(String tenant) {
        return AdminApi.path("tenants", tenant, "logins");
    }
}
