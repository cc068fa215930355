package io.sluice.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.TextFiles;
import io.sluice.config.Variables;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Saved contexts: the address of a server, and the credentials for it. They hold secrets, so only their owner can read
 * the file.
 */
public final class Contexts {
    private static final String CURRENT = "current";
    private static final String CONTEXTS = "contexts";

    private final Path file;
    private final ObjectNode root;

    private Contexts(Path file, ObjectNode root) {
        this.file = file;
        this.root = root;
    }

    /** The file that {@code SLUICE_CONTEXTS} names, else one in the user's configuration folder. */
    static Contexts load() {
        return load(Variables.clean(System.getenv()));
    }

    static Contexts load(Map<String, String> environment) {
        return load(file(environment));
    }

    static Contexts load(Path file) {
        try {
            JsonNode saved =
                    Files.exists(file) ? StrictJson.document(TextFiles.read(file), AdminApi.JSON.reader()) : null;
            ObjectNode root = saved instanceof ObjectNode object ? object : AdminApi.JSON.createObjectNode();
            return new Contexts(file, root);
        } catch (IOException e) {
            throw new CliException("the saved contexts in " + file + " cannot be read: correct the file or delete it");
        }
    }

    private static Path file(Map<String, String> environment) {
        String named = environment.getOrDefault("SLUICE_CONTEXTS", "");
        if (!named.isBlank()) {
            return Path.of(named);
        }
        String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        // Java knows no home of a user without an entry in /etc/passwd, as in some containers.
        String home = environment.getOrDefault("HOME", "");
        home = home.isBlank() ? System.getProperty("user.home") : home;
        Path folder = config.isBlank() ? Path.of(home, ".config") : Path.of(config);
        return folder.resolve("sluice").resolve("contexts.json");
    }

    List<String> names() {
        List<String> names = new ArrayList<>();
        root.path(CONTEXTS).fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** Of the context that is used where none is named; empty for none. */
    String current() {
        return root.path(CURRENT).asText("");
    }

    /** @throws CliException where there is none of this name */
    Map<Setting, String> get(String name) {
        JsonNode saved = root.path(CONTEXTS).path(name);
        if (!saved.isObject()) {
            throw new CliException("there is no context '" + name + "'; "
                    + (names().isEmpty()
                            ? "`sluice context put NAME` saves one"
                            : "there are " + String.join(", ", names())));
        }
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            if (saved.has(setting.label())) {
                settings.put(setting, saved.path(setting.label()).asText());
            }
        }
        return settings;
    }

    void put(String name, Map<Setting, String> settings) {
        ObjectNode saved = root.withObject("/" + CONTEXTS).putObject(name);
        settings.forEach((setting, value) -> saved.put(setting.label(), value));
    }

    void remove(String name) {
        root.withObject("/" + CONTEXTS).remove(name);
        if (current().equals(name)) {
            root.remove(CURRENT);
        }
    }

    void use(String name) {
        root.put(CURRENT, name);
    }

    Path save() {
        // This is Java's home directory for a user that has none.
        if (file.startsWith("?")) {
            throw new CliException("the contexts cannot be saved, since this user has no home directory: set HOME, or"
                    + " name a file in SLUICE_CONTEXTS");
        }
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            Path written = Files.createTempFile(folder, "contexts", ".tmp", ownerOnly());
            Files.writeString(written, root.toPrettyString() + "\n", StandardOpenOption.WRITE);
            replace(written);
            return file;
        } catch (IOException e) {
            throw new CliException("the contexts cannot be saved in " + file + ": " + e.getMessage());
        }
    }

    private void replace(Path written) throws IOException {
        try {
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException e) {
            Files.move(written, file, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static FileAttribute<?>[] ownerOnly() {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }

    /** What a context may hold. */
    public enum Setting {
        SERVER("server", "SLUICE_SERVER", false),
        ADMIN_TOKEN("adminToken", "SLUICE_ADMIN_TOKEN", true),
        DATA("data", "", false),
        TCP("tcp", "SLUICE_TCP", false),
        TENANT("tenant", "SLUICE_TENANT", false),
        KEY("key", "SLUICE_KEY", true),
        TLS("tls", "", false),
        TLS_TRUST("tlsTrust", "", false);

        private final String label;
        private final String variable;
        private final boolean secret;

        Setting(String label, String variable, boolean secret) {
            this.label = label;
            this.variable = variable;
            this.secret = secret;
        }

        String label() {
            return label;
        }

        boolean isSecret() {
            return secret;
        }

        /** What the option says, else the environment, else null. */
        @Nullable
        String given(@Nullable String option, Map<String, String> environment) {
            String value = option != null || variable.isEmpty() ? option : environment.get(variable);
            return value == null || value.isBlank() ? null : value.strip();
        }
    }
}
