package io.sluice.cli.access;

import io.sluice.cli.access.Contexts.Setting;
import io.sluice.cli.terminal.CliException;
import io.sluice.client.SluiceUrl;
import io.sluice.config.MisspeltVariables;
import io.sluice.config.Variables;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Which saved context a command uses; its options and the environment go over what that says. */
public final class ContextOption {
    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "name of a saved context (default: SLUICE_CONTEXT, then the current context; see `context"
                    + " list`)")
    private @Nullable String name;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "nodes, tenant and API key as sluice://TENANT:KEY@HOST,HOST (default: SLUICE_URL)")
    private @Nullable String url;

    private final Map<String, String> environment;
    private @Nullable Map<Setting, String> settings;

    ContextOption() {
        this(System.getenv(), null);
    }

    public ContextOption(Map<Setting, String> settings) {
        this(System.getenv(), settings);
    }

    private ContextOption(Map<String, String> environment, @Nullable Map<Setting, String> settings) {
        this.environment = Variables.clean(environment);
        this.settings = settings;
    }

    /** Makes commands that find their server and credentials in this environment. */
    public static CommandLine.IFactory factory(Map<String, String> environment) {
        return new CommandLine.IFactory() {
            @Override
            public <T> T create(Class<T> type) throws Exception {
                return type == ContextOption.class
                        ? type.cast(new ContextOption(environment, null))
                        : CommandLine.defaultFactory().create(type);
            }
        };
    }

    /** A setting as the command line, the environment or the context says it, or null. */
    public @Nullable String find(Setting setting, @Nullable String option) {
        MisspeltVariables.find(environment.keySet()).ifPresent(mistake -> {
            throw CliException.usage(mistake);
        });
        String given = given(setting, option);
        return given != null ? given : saved().get(setting);
    }

    /**
     * The same for a secret: one that was saved for a server is not sent to another one.
     *
     * @param where the setting that names the server
     * @param address the server in use
     */
    @Nullable
    String find(Setting secret, @Nullable String option, Setting where, String address) {
        String given = given(secret, option);
        if (given != null) {
            return given;
        }
        String savedFor = saved().get(where);
        return savedFor == null || savedFor.equals(address) ? saved().get(secret) : null;
    }

    /** The tenant's key, where it is known and may be sent to this server. */
    public @Nullable String keyOf(String tenant, String server) {
        return tenant.equals(find(Setting.TENANT, null)) ? find(Setting.KEY, null, Setting.SERVER, server) : null;
    }

    /** The tenant that is named, else that of the environment or the context. */
    String tenant(@Nullable String named) {
        String tenant = named != null ? named : find(Setting.TENANT, null);
        if (tenant == null) {
            throw CliException.usage(
                    "TENANT: is missing; name it, set SLUICE_TENANT, or save it with `sluice context put"
                            + " NAME --tenant TENANT`");
        }
        return tenant;
    }

    /** The admin interfaces of all hosts of the URL. Empty if the server does not come from a URL. */
    List<String> servers(@Nullable String option) {
        String text = urlFor(Setting.SERVER, option);
        return text == null ? List.of() : SluiceUrl.parse(text).servers();
    }

    private @Nullable String given(Setting setting, @Nullable String option) {
        String text = urlFor(setting, option);
        String part = text == null ? null : partsOf(text).get(setting);
        return part == null ? setting.given(option, environment) : part;
    }

    /** An option goes over the URL, and the URL over variables. Only SLUICE_SERVER goes over SLUICE_URL. */
    private @Nullable String urlFor(Setting setting, @Nullable String option) {
        String variable = environment.getOrDefault("SLUICE_URL", "");
        // Programs for Node.js and Python also keep a WebSocket address in this variable.
        boolean inVariable = variable.strip().matches("(?i)sluices?:/.*")
                && (setting != Setting.SERVER || setting.given(option, environment) == null);
        if (option != null) {
            return null;
        }
        return url == null && inVariable ? variable : url;
    }

    /** The settings that a URL stands for. */
    static Map<Setting, String> partsOf(String text) {
        try {
            SluiceUrl parsed = SluiceUrl.parse(text);
            return Map.of(
                    Setting.SERVER, parsed.servers().get(0),
                    Setting.TCP, String.join(",", parsed.seeds()),
                    Setting.TENANT, parsed.tenant(),
                    Setting.KEY, parsed.key(),
                    Setting.TLS, String.valueOf(parsed.tls()));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(String.valueOf(e.getMessage()));
        }
    }

    private Map<Setting, String> saved() {
        Map<Setting, String> known = settings;
        if (known == null) {
            known = load();
            settings = known;
        }
        return known;
    }

    private Map<Setting, String> load() {
        String fromEnvironment = environment.get("SLUICE_CONTEXT");
        String chosen = name != null ? name : fromEnvironment;
        Contexts contexts = Contexts.load(environment);
        if (chosen == null || chosen.isBlank()) {
            chosen = contexts.current();
        }
        return chosen.isEmpty() ? Map.of() : contexts.get(chosen);
    }

    Map<String, String> environment() {
        return environment;
    }
}
