package io.sluice.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the console: a fixed list, held in memory. Nothing else of the class path can be asked for.
 *
 * <p>Each file is served as it is written. It is also compressed once, when it is loaded, for browsers that accept
 * gzip. {@code ConsoleFilesTest} limits the sum of the compressed sizes.
 *
 * <p>Immutable, unless they come from a folder.
 */
public final class ConsoleFiles {
    private static final String WEBJARS = "/META-INF/resources/webjars/";
    private static final String RULES = "option-rules.js";
    private static final int ETAG_BYTES = 12;

    private static final List<String> OWN = List.of(
            "index.html",
            "icon.svg",
            "style.css",
            "api.js",
            "app.js",
            "charts.js",
            "format.js",
            "live.js",
            "ranked.js",
            "store.js",
            "ui.js",
            "pages/access.js",
            "pages/activity.js",
            "pages/archive.js",
            "pages/backup.js",
            "pages/cluster.js",
            "pages/connections.js",
            "pages/dead-letters.js",
            "pages/deferred.js",
            "pages/definition.js",
            "pages/deleted-queues.js",
            "pages/deleted.js",
            "pages/document.js",
            "pages/encryption.js",
            "pages/expiry.js",
            "pages/failures.js",
            "pages/fields.js",
            "pages/format-version.js",
            "pages/heap.js",
            "pages/events.js",
            "pages/exchanges.js",
            "pages/finding.js",
            "pages/history.js",
            "pages/ignored-settings.js",
            "pages/keys.js",
            "pages/limit-rules.js",
            "pages/limits.js",
            "pages/logins.js",
            "pages/messages.js",
            "pages/names.js",
            "pages/now.js",
            "pages/onboarding.js",
            "pages/ownership.js",
            "pages/partitions.js",
            "pages/placement.js",
            "pages/plans.js",
            "pages/policies.js",
            "pages/queue.js",
            "pages/queue-charts.js",
            "pages/queue-settings.js",
            "pages/queues.js",
            "pages/redeploy.js",
            "pages/route.js",
            "pages/search.js",
            "pages/secret.js",
            "pages/sessions.js",
            "pages/sharing.js",
            "pages/consumer-groups.js",
            "pages/offset-reset.js",
            "pages/transactions.js",
            "pages/sign-on.js",
            "pages/stalls.js",
            "pages/subscriptions.js",
            "pages/tenant.js",
            "pages/tenants.js",
            "pages/trace.js",
            "pages/trial.js",
            "pages/usage.js",
            "pages/workbench.js");

    /** By the name under which the pages ask for them. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "lit-html.js", "lit-html/3.3.2/lit-html.js",
            "uPlot.iife.min.js", "uplot/1.6.30/dist/uPlot.iife.min.js",
            "uPlot.min.css", "uplot/1.6.30/dist/uPlot.min.css");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private final Map<String, ConsoleFile> files = new TreeMap<>();
    private final @Nullable Path folder;

    private ConsoleFiles(@Nullable Path folder, String optionRules) {
        this.folder = folder;
        files.put(RULES, file(RULES, ("export const RULES = " + optionRules + ";").getBytes(UTF_8)));
        OWN.forEach(name -> files.put(name, file(name, read(name))));
        LIBRARIES.forEach((name, path) -> files.put(name, file(name, read(WEBJARS + path))));
    }

    /** @param optionRules JSON: the options that each form of queue refuses, and those for compatibility */
    public static ConsoleFiles load(String optionRules) {
        return new ConsoleFiles(null, optionRules);
    }

    /** Reads our own files from a folder each time, for who works on the pages. */
    public static ConsoleFiles of(Path folder, String optionRules) {
        return new ConsoleFiles(folder, optionRules);
    }

    /** @param path without a slash in front; empty for the page itself */
    public @Nullable ConsoleFile find(String path) {
        String name = path.isEmpty() ? "index.html" : path;
        return folder != null && OWN.contains(name) ? file(name, read(folder.resolve(name))) : files.get(name);
    }

    /** Names of all files. */
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    private static ConsoleFile file(String name, byte[] body) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null) {
            throw new IllegalStateException("no type for " + name);
        }
        return new ConsoleFile(type, etag(body), body, gzip(body));
    }

    private static byte[] read(String resource) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException(resource + " is missing in the distribution");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String etag(byte[] body) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(body);
            return '"' + HexFormat.of().formatHex(hash, 0, ETAG_BYTES) + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private static byte[] gzip(byte[] body) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
            zip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
