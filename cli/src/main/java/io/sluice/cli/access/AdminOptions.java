package io.sluice.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.access.Contexts.Setting;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Output;
import io.sluice.cli.terminal.Printer;
import io.sluice.config.InputText;
import io.sluice.config.TextFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How to reach the admin interface, and how to print what it answers. */
public final class AdminOptions {
    private static final String DEFAULT_SERVER = "http://127.0.0.1:7611";
    private static final String FILE_VARIABLE = "SLUICE_ADMIN_TOKEN_FILE";

    @Option(
            names = "--server",
            paramLabel = "URL",
            description = "address of the admin API (default: SLUICE_SERVER, then the context's address, then "
                    + DEFAULT_SERVER + ")")
    private @Nullable String server;

    @Option(
            names = "--admin-token",
            paramLabel = "TOKEN",
            description = "the operator's token (default: the first token in SLUICE_ADMIN_TOKEN_FILE, then"
                    + " SLUICE_ADMIN_TOKEN, then the context's token, then DATA/admin.token)")
    private @Nullable String token;

    @Option(
            names = "--data",
            description = "data directory of a node on this machine, from which admin.token is read (default: data)")
    private @Nullable Path data;

    @Option(
            names = "--tls-trust",
            paramLabel = "PEM",
            description = "for an https address, trust the certificates in this file instead of Java's")
    private @Nullable Path trust;

    @Mixin
    private ContextOption context;

    @Mixin
    private Output output;

    private @Nullable String chosen;

    /**
     * Where a browser finds the console. On this machine the admin token comes behind the {@code #}, which browsers
     * never send, so the page is signed in at once.
     */
    public String consoleLink() {
        URI address = Addresses.http(address());
        String page = address.resolve("/console/").toString();
        return Addresses.isLoopback(address) && ownTenant() == null ? page + "#token=" + token(address()) : page;
    }

    /** Of several hosts in a URL the first that is ready, or else the first. */
    private String address() {
        if (chosen == null) {
            String found = context.find(Setting.SERVER, server);
            List<String> all = context.servers(server);
            chosen = all.stream()
                    .filter(each -> all.size() > 1 && api(each, "").isReady())
                    .findFirst()
                    .orElse(found == null ? DEFAULT_SERVER : found);
        }
        return Addresses.http(chosen).toString();
    }

    /** With the operator's token where there is one, else with the tenant's key. */
    public AdminApi api() {
        String own = ownTenant();
        return own == null
                ? api(address(), "Bearer " + token(address()))
                : apiFor(own).onlyFor(own);
    }

    /** With the tenant's key where one is set, which may see more of the tenant's messages than the operator. */
    public AdminApi apiFor(String tenant) {
        String key = context.keyOf(tenant, address());
        byte[] pair = (tenant + ":" + key).getBytes(StandardCharsets.UTF_8);
        return key == null
                ? api()
                : api(address(), "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    /** The tenant whose key {@link #api()} sends; null for an operator. */
    public @Nullable String ownTenant() {
        String tenant = findToken(address()) == null ? context.find(Setting.TENANT, null) : null;
        return tenant != null && context.keyOf(tenant, address()) != null ? tenant : null;
    }

    /** For lists: the tenant that is named, else the only one that a key may see. Null for all tenants. */
    public @Nullable String scope(@Nullable String named) {
        return named == null ? ownTenant() : named;
    }

    private AdminApi api(String address, String authorization) {
        String trusted = context.find(Setting.TLS_TRUST, trust == null ? null : trust.toString());
        return new AdminApi(
                Addresses.http(address), authorization, trusted == null ? null : Path.of(trusted), output::say);
    }

    /** The tenant that is named, else that of the environment or the context. */
    public String tenant(@Nullable String named) {
        return context.tenant(named);
    }

    /** @param words its name, perhaps with the tenant before it */
    public TenantItem item(List<String> words) {
        return new TenantItem(tenant(words.size() > 1 ? words.get(0) : null), words.get(words.size() - 1));
    }

    /** The same for a queue: {@code GROUP/QUEUE}. */
    public TenantItem queue(List<String> words) {
        Addresses.mapped(words.get(words.size() - 1));
        return item(words);
    }

    /** The path of a list that exists for one tenant and for all, by {@link #scope}. */
    public String listPath(@Nullable String named, String list) {
        String tenant = scope(named);
        return tenant == null ? AdminApi.path(list) : AdminApi.path("tenants", tenant, list);
    }

    public Printer printer() {
        return output.printer();
    }

    /** @param made the answer with the key */
    public void key(TenantItem key, JsonNode made) {
        printer().print(made);
        output.showKeys(key.tenant(), List.of(made));
    }

    public void onboarded(String tenant, JsonNode answer) {
        printer().print(answer);
        output.showKeys(tenant, answer.path("keys"));
        output.showUrls(tenant, answer);
    }

    /** For people, not for scripts. */
    public void say(String note) {
        output.say(note);
    }

    public boolean printsJson() {
        return output.isJson();
    }

    public void done(JsonNode answer, String line) {
        output.done(answer, line);
    }

    private String token(String address) {
        String found = findToken(address);
        if (found == null) {
            throw new CliException("no admin token: set --admin-token or SLUICE_ADMIN_TOKEN, or point --data at the"
                    + " node's data directory (" + tokenFile(address)
                    + " cannot be read). A tenant sets SLUICE_URL, or SLUICE_TENANT and SLUICE_KEY. `sluice"
                    + " context put NAME` saves each");
        }
        // The HTTP client's own error would print the token.
        if (!InputText.fitsHeader(found)) {
            throw new CliException("the admin token has several lines, or a character that no HTTP header can carry:"
                    + " copy the token again, and nothing else");
        }
        return found;
    }

    private Path tokenFile(String address) {
        String folder = context.find(Setting.DATA, data == null ? null : data.toString(), Setting.SERVER, address);
        return Path.of(folder == null ? "data" : folder, "admin.token");
    }

    private @Nullable String findToken(String address) {
        String found = data != null && token == null ? null : givenToken(address);
        if (found != null) {
            return found;
        }
        try {
            return TextFiles.read(tokenFile(address)).strip();
        } catch (FileSystemException e) {
            return null;
        } catch (IOException e) {
            throw new CliException("the admin token cannot be read: " + e.getMessage());
        }
    }

    /** As for a node, the file goes over the variable, which cannot follow a rotation. Of two tokens, the first. */
    private @Nullable String givenToken(String address) {
        String file =
                token == null ? environment().getOrDefault(FILE_VARIABLE, "").strip() : "";
        String text = file.isEmpty() ? context.find(Setting.ADMIN_TOKEN, token, Setting.SERVER, address) : read(file);
        if (text == null) {
            return null;
        }
        // A token alone may begin like a comment.
        List<String> lines = text.strip().lines().map(String::strip).toList();
        return lines.stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .orElse(lines.get(0));
    }

    private static String read(String file) {
        String problem = "is empty";
        try {
            String text = TextFiles.read(Path.of(file));
            if (!text.isBlank()) {
                return text;
            }
        } catch (IOException e) {
            problem = e instanceof FileSystemException ? "cannot be read" : "cannot be read (" + e.getMessage() + ")";
        }
        throw new CliException(
                FILE_VARIABLE + " names " + file + ", which " + problem + ": correct the file, or unset the variable");
    }

    public Map<String, String> environment() {
        return context.environment();
    }
}
