package io.sluice.cli.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.Contexts.Setting;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.InputLines;
import io.sluice.cli.terminal.Output;
import io.sluice.cli.terminal.TableColumn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saved contexts. */
@Command(
        name = "context",
        description = "Save a server, a tenant and an API key under a name, so that commands need no options.")
public final class ContextCommand extends CommandGroup {
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";

    @Command(
            description = "Save a context, or change the given fields of a context. The first saved context becomes"
                    + " the current context.")
    void put(@Mixin Output output, @Parameters(paramLabel = "NAME") String name, @Mixin Settings settings) {
        if (!name.matches(NAME)) {
            throw CliException.usage("'" + name + "' is not a valid context name: use letters, digits, . _ and -");
        }
        Contexts contexts = Contexts.load();
        Map<Setting, String> saved =
                contexts.names().contains(name) ? contexts.get(name) : new EnumMap<>(Setting.class);
        settings.addTo(saved);
        contexts.put(name, saved);
        if (contexts.current().isEmpty()) {
            contexts.use(name);
        }
        Path file = contexts.save();
        output.say("saved context " + name + " in " + file
                + (contexts.current().equals(name)
                        ? "; commands use it now"
                        : "; `context use " + name + "` switches to it"));
    }

    @Command(description = "Choose the context that commands use.")
    void use(@Mixin Output output, @Parameters(paramLabel = "NAME") String name) {
        Contexts contexts = Contexts.load();
        var unused = contexts.get(name);
        contexts.use(name);
        contexts.save();
        output.say("using context " + name);
    }

    @Command(description = "List the saved contexts, without their secrets.")
    void list(@Mixin Output output) {
        Contexts contexts = Contexts.load();
        ArrayNode rows = AdminApi.JSON.createArrayNode();
        contexts.names().forEach(name -> rows.add(view(contexts, name)));
        output.printer()
                .rows(
                        "contexts",
                        rows,
                        List.of(
                                new TableColumn(
                                        "CURRENT", row -> row.path("current").asBoolean() ? "*" : ""),
                                TableColumn.of("NAME", "name"),
                                TableColumn.of("SERVER", "server"),
                                TableColumn.of("TCP", "tcp"),
                                TableColumn.of("TENANT", "tenant"),
                                TableColumn.of("KEY", "key")));
    }

    @Command(description = "Show a context, without its secrets.")
    void get(@Mixin Output output, @Parameters(paramLabel = "NAME") String name) {
        output.printer().print(view(Contexts.load(), name));
    }

    @Command(description = "Delete a saved context.")
    void delete(@Mixin Output output, @Parameters(paramLabel = "NAME") String name) {
        Contexts contexts = Contexts.load();
        var unused = contexts.get(name);
        contexts.remove(name);
        contexts.save();
        output.say("deleted context " + name);
    }

    private static ObjectNode view(Contexts contexts, String name) {
        ObjectNode view = AdminApi.JSON.createObjectNode().put("name", name);
        contexts.get(name).forEach((setting, value) -> view.put(setting.label(), setting.isSecret() ? "saved" : value));
        return view.put("current", contexts.current().equals(name));
    }

    /** What to save; what is not named stays as it is. */
    static final class Settings {
        @Option(names = "--server", paramLabel = "URL", description = "address of the admin API, as http://HOST:PORT")
        private @Nullable String server;

        @Option(
                names = "--admin-token",
                paramLabel = "TOKEN",
                description = "the operator's token; - reads it from standard input")
        private @Nullable String adminToken;

        @Option(
                names = "--data",
                description = "data directory of a node on this machine, from which admin.token is read")
        private @Nullable Path data;

        @Option(
                names = "--tcp",
                paramLabel = "HOST:PORT",
                description = "addresses of the nodes for clients, separated by commas")
        private @Nullable String tcp;

        @Option(names = "--tenant", description = "name of the tenant")
        private @Nullable String tenant;

        @Option(names = "--key", description = "the tenant's API key; - reads it from standard input")
        private @Nullable String key;

        @Option(names = "--tls", arity = "0..1", fallbackValue = "true", description = "whether clients use TLS")
        private @Nullable Boolean tls;

        @Option(
                names = "--tls-trust",
                paramLabel = "PEM",
                description = "trust the certificates in this file instead of Java's")
        private @Nullable Path tlsTrust;

        @Option(names = "--url", description = "sluice://TENANT:KEY@HOST,HOST; - reads it from standard input")
        private @Nullable String url;

        private void addTo(Map<Setting, String> saved) {
            String whole = secret("--url", url);
            if (whole != null) {
                saved.putAll(ContextOption.partsOf(whole));
            }
            put(
                    saved,
                    Setting.SERVER,
                    server == null ? null : Addresses.http(server).toString());
            put(saved, Setting.ADMIN_TOKEN, secret("--admin-token", adminToken));
            put(saved, Setting.DATA, data == null ? null : data.toAbsolutePath().toString());
            put(saved, Setting.TCP, tcp);
            put(saved, Setting.TENANT, tenant);
            put(saved, Setting.KEY, secret("--key", key));
            put(saved, Setting.TLS, tls == null ? null : tls.toString());
            put(
                    saved,
                    Setting.TLS_TRUST,
                    tlsTrust == null ? null : tlsTrust.toAbsolutePath().toString());
        }

        /** An empty value takes a setting away. */
        private static void put(Map<Setting, String> saved, Setting setting, @Nullable String value) {
            if (value != null && value.isBlank()) {
                saved.remove(setting);
            } else if (value != null) {
                saved.put(setting, value.strip());
            }
        }

        /** From standard input it leaves no trace in the shell's history. */
        private static @Nullable String secret(String option, @Nullable String value) {
            if (value == null || !value.equals("-")) {
                return value;
            }
            try {
                byte[] line = new InputLines(System.in).next();
                if (line != null && line.length > 0) {
                    return new String(line, StandardCharsets.UTF_8);
                }
            } catch (IOException e) {
                throw new CliException(option + ": standard input cannot be read: " + e.getMessage());
            }
            throw new CliException(option + ": standard input is empty");
        }
    }
}
