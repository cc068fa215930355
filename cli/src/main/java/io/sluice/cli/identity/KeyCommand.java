package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.Durations;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keys of a tenant. */
@Command(name = "key", description = "Create, rotate, revoke and undelete API keys.")
public final class KeyCommand extends CommandGroup {
    private static final String KEY = "[TENANT] KEY";
    private static final long MAX_OLD_VALID_MS = TimeUnit.DAYS.toMillis(30);

    @Command(description = "Create an API key. Unless you supply the secret, it is generated and shown once.")
    void create(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = KEY, hideParamSyntax = true) List<String> words,
            @Option(
                            names = {"-p", "--permission"},
                            required = true,
                            paramLabel = "PERMISSION",
                            description =
                                    "publish:GROUP/QUEUE, consume:GROUP/QUEUE or manage:GROUP/QUEUE; * matches any"
                                            + " characters")
                    List<String> permissions,
            @Option(
                            names = "--signing",
                            paramLabel = "GROUP",
                            description =
                                    "add an access key id for AWS clients, which sign their requests; a queue name"
                                            + " without a group then refers to GROUP")
                    @Nullable
                    String signing,
            @Mixin KeyExpiryOptions expiry,
            @Mixin SecretOptions secret) {
        TenantItem key = admin.item(words);
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("name", key.name());
        ArrayNode array = body.putArray("permissions");
        permissions.forEach(array::add);
        if (signing != null) {
            body.putObject("signing").put("group", signing);
        }
        expiry.addTo(body);
        secret.addTo(body, admin.environment());
        admin.key(key, secret.retry.send(admin.api(), "POST", AdminApi.path("tenants", key.tenant(), "keys"), body));
    }

    /** When a new key is revoked by itself. */
    static final class KeyExpiryOptions {
        @Option(
                names = "--valid",
                paramLabel = "TIME",
                description = "revoke the API key after this time, such as 1h or 7d")
        private @Nullable String valid;

        @Option(
                names = "--reason",
                description = "with --valid, the reason for creating the API key; the tenant can read the reason")
        private @Nullable String reason;

        void addTo(ObjectNode body) {
            if (valid != null) {
                body.putObject("expiry")
                        .put("afterMs", Durations.toMs("--valid", valid))
                        .put("reason", reason == null ? "" : reason);
            } else if (reason != null) {
                throw CliException.usage("--reason is for an API key that expires: add --valid");
            }
        }
    }

    @Command(
            name = "create-devices",
            description = "Create an API key of 28 characters for each name in a file. The command prints lines of"
                    + " NAME,SECRET, and the secrets are shown only once.")
    void createDevices(
            @Mixin AdminOptions admin,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant,
            @Option(
                            names = "--names",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "file with NAME or NAME,SECRET on each line; names that already have a device key"
                                            + " are skipped")
                    Path file,
            @Option(
                            names = {"-p", "--permission"},
                            required = true,
                            paramLabel = "PERMISSION",
                            description = "a permission, such as publish:mqtt/topics:up/{key}/#")
                    List<String> permissions) {
        new DeviceKeys(admin, admin.tenant(tenant)).create(file, permissions);
    }

    @Command(description = "List the API keys of a tenant.")
    void list(
            @Mixin AdminOptions admin,
            @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant,
            @Option(names = "--devices", description = "list the device keys instead of the other API keys")
                    boolean devices) {
        ArrayNode keys = devices
                ? new DeviceKeys(admin, admin.tenant(tenant)).list()
                : admin.api()
                        .get(AdminApi.path("tenants", admin.tenant(tenant), "keys"))
                        .withArray("keys");
        admin.printer()
                .rows(
                        "keys",
                        keys,
                        List.of(
                                TableColumn.of("KEY", "name"),
                                TableColumn.of("PERMISSIONS", "permissions"),
                                new TableColumn("ACCESS KEY ID", KeyCommand::accessKeyId),
                                TableColumn.time("CREATED", "created"),
                                TableColumn.time("EXPIRES", "expires"),
                                TableColumn.time("ROTATED", "rotated"),
                                TableColumn.time("OLD SECRET ENDS", "oldSecretEnds"),
                                TableColumn.of("MADE BY", "madeBy")));
    }

    @Command(
            description = "Give an API key a new secret, which is shown once. The old secret stays valid for a while,"
                    + " so that clients can switch.")
    void rotate(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = KEY, hideParamSyntax = true) List<String> words,
            @Option(
                            names = "--old-valid",
                            defaultValue = "1h",
                            paramLabel = "TIME",
                            description =
                                    "how long the old secret stays valid, for example 10m, 2h or 7d, at most 30d; 0"
                                            + " revokes it at once (default: ${DEFAULT-VALUE})")
                    String oldValid,
            @Mixin SecretOptions secret) {
        long oldValidMs = Durations.toMs("--old-valid", oldValid);
        if (oldValidMs > MAX_OLD_VALID_MS) {
            throw CliException.usage("--old-valid: must be at most 30d, is " + oldValid);
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("oldValidMs", oldValidMs);
        secret.addTo(body, admin.environment());
        TenantItem key = admin.item(words);
        admin.key(key, secret.retry.send(admin.api(), "POST", path(key) + "/rotate", body));
    }

    /** The two secrets of a key that is rotated. */
    enum Secret {
        OLD,
        NEW
    }

    @Command(
            description = "Permanently revoke an API key, or one of its two secrets during a rotation. Connections"
                    + " that logged in with the revoked secret are closed.")
    void revoke(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = KEY, hideParamSyntax = true) List<String> words,
            @Option(
                            names = "--secret",
                            description = "old or new: revoke only this secret, and keep the other secret valid")
                    @Nullable
                    Secret secret,
            @Option(
                            names = "--made",
                            description = "also revoke the API keys that were created or rotated with this API key")
                    boolean made) {
        TenantItem key = admin.item(words);
        if (secret == null) {
            JsonNode answer = admin.api().delete(path(key) + (made ? "?made=true" : ""));
            admin.done(answer, "revoked " + key);
            if (!answer.path("made").isEmpty()) {
                admin.say("still valid, though created or rotated with it: " + Printer.text(answer.path("made")));
            }
        } else {
            String which = secret.name().toLowerCase(Locale.ROOT);
            admin.done(
                    admin.api().delete(path(key) + "/secrets/" + which), "revoked the " + which + " secret of " + key);
        }
    }

    @Command(description = "Undelete an API key that `apply --prune` has revoked, with its secret.")
    void undelete(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = KEY, hideParamSyntax = true) List<String> words,
            @Option(
                            names = "--replace",
                            description =
                                    "revoke the API key that now has the same name; it stays soft-deleted for 7 days")
                    boolean replace,
            @Option(
                            names = "--id",
                            paramLabel = "ID",
                            description = "the id that `deleted list` shows (default: the latest deletion)")
                    @Nullable
                    Long id,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        TenantItem key = admin.item(words);
        String chosen = DropOptions.with(DropOptions.with(path(key) + "/undelete", "id", id), "replace", replace);
        admin.done(admin.api().post(DropOptions.with(chosen, "dryRun", dryRun), null), "undeleted " + key);
    }

    private static String accessKeyId(JsonNode key) {
        return key.path("signing").path("accessKeyId").asText("-");
    }

    private static String path(TenantItem key) {
        return AdminApi.path("tenants", key.tenant(), "keys", key.name());
    }
}
