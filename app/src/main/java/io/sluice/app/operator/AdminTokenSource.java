package io.sluice.app.operator;

import io.sluice.app.folder.StoredSecret;
import io.sluice.app.start.StartRefused;
import io.sluice.config.GeneratedToken;
import io.sluice.config.InputText;
import io.sluice.config.SluiceConfig.AdminSettings;
import io.sluice.config.TextFiles;
import io.sluice.tenantmanager.api.AdminTokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the admin tokens of this node, and follows the changes of {@code admin.tokenFile}.
 *
 * <p><em>Invariants:</em> a file that fails the check never replaces the tokens in use. Safe for any thread.
 */
public final class AdminTokenSource implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTokenSource.class);
    /** Contents are compared: Kubernetes exchanges links, which a watch on a file misses. */
    private static final long EVERY_S = 5;

    private static final String PREFIX = "sla_";

    private final @Nullable Path file;
    private final AdminTokens tokens;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "admin-tokens"));

    // Guarded by this.
    private List<String> inUse;
    private List<String> former = List.of();
    private String lastProblem = "";

    private AdminTokenSource(@Nullable Path file, List<String> first) {
        this.file = file;
        this.inUse = first;
        this.tokens = new AdminTokens(first, System::currentTimeMillis);
    }

    /**
     * Takes {@code admin.tokenFile}, else {@code admin.token}, else the data folder's token, which is made if need be.
     *
     * @throws StartRefused when the token or its file cannot be used
     */
    public static AdminTokenSource open(AdminSettings settings, Path data) throws IOException, StartRefused {
        String configured = settings.token().strip();
        Path own = GeneratedToken.file(data);
        if (settings.tokenFile().isEmpty()) {
            String token =
                    configured.isEmpty() ? usable(stored(own), own.toString()) : usable(configured, "admin.token");
            return new AdminTokenSource(null, List.of(token));
        }
        Path file = Path.of(settings.tokenFile());
        if (GeneratedToken.isNamedBy(settings, data)) {
            StoredSecret.provide(own, PREFIX);
        }
        AdminTokenSource source;
        try {
            source = new AdminTokenSource(file, AdminTokenFile.read(file, tokensIn(configured), List.of()));
        } catch (IOException e) {
            throw new StartRefused("admin.tokenFile: " + e.getMessage());
        }
        LOG.info("the admin tokens are those in {}; no other token is accepted", file);
        var unused = source.timer.scheduleWithFixedDelay(() -> source.load(false), EVERY_S, EVERY_S, TimeUnit.SECONDS);
        return source;
    }

    /** In the Helm chart, {@code admin.token} is the whole file. During a rotation it has several lines. */
    private static List<String> tokensIn(String configured) {
        List<String> lines = configured.lines().map(String::strip).toList();
        return lines.size() == 1
                ? lines
                : lines.stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
    }

    private static String stored(Path file) throws IOException {
        StoredSecret.provide(file, PREFIX);
        return InputText.trim(TextFiles.read(file));
    }

    /** Refuses a token that no request could carry, since the operator would be locked out. */
    private static String usable(String token, String source) throws StartRefused {
        if (token.isEmpty()) {
            throw new StartRefused(source + " is empty: write a token into it, or delete it to get a new token");
        }
        if (!InputText.fitsHeader(token)) {
            throw new StartRefused(source + " has several lines, or a character that no HTTP header can carry: give"
                    + " one token, such as that of `openssl rand -hex 32`. For two tokens, use admin.tokenFile");
        }
        return token;
    }

    public AdminTokens tokens() {
        return tokens;
    }

    /** Loads {@code admin.tokenFile} now if it is set, and logs the result. Blocks. */
    public void reload() {
        load(true);
    }

    private synchronized void load(boolean asked) {
        if (file == null) {
            return;
        }
        try {
            List<String> found = AdminTokenFile.read(file, inUse, former);
            if (asked || !found.equals(inUse) || !lastProblem.isEmpty()) {
                long addedCount =
                        found.stream().filter(each -> !inUse.contains(each)).count();
                long removedCount = inUse.size() + addedCount - found.size();
                tokens.replace(found);
                former = found.equals(inUse) ? former : inUse;
                inUse = found;
                LOG.info("loaded admin.tokenFile: {} token(s) added, {} removed", addedCount, removedCount);
            }
            lastProblem = "";
        } catch (IOException | RuntimeException e) {
            String problem = String.valueOf(e.getMessage());
            if (asked || !problem.equals(lastProblem)) {
                LOG.warn("admin.tokenFile: {}. The tokens in use stay valid", problem);
            }
            tokens.recordProblem(problem);
            lastProblem = problem;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
