package io.sluice.app;

import io.netty.util.internal.PlatformDependent;
import io.sluice.app.offline.MigrateCommand;
import io.sluice.app.offline.RebuildOptions;
import io.sluice.app.offline.RecoverCommand;
import io.sluice.app.offline.RestoreCommand;
import io.sluice.app.offline.VerifyCommand;
import io.sluice.app.process.LogOutput;
import io.sluice.app.process.ParentWatch;
import io.sluice.app.process.SighupHandler;
import io.sluice.app.start.Lost;
import io.sluice.app.start.StartRefused;
import io.sluice.config.ConfigException;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ConfigPrinter;
import io.sluice.config.LoadedConfig;
import io.sluice.config.MisspeltVariables;
import io.sluice.config.ProcessResources;
import io.sluice.config.Variables;
import io.sluice.log.api.NameResolution;
import io.sluice.protocol.ReleaseVersion;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/** The node's commands: {@code up}, {@code config print}, {@code log verify}, and those that make data folders. */
public final class Main {
    private static final int DONE = 0;
    private static final int REFUSED = 1;
    private static final int USAGE = 2;

    private static final Pattern HEAP = Pattern.compile("(\\d{1,9})([kKmMgG]?)");

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final Host host;

    /** Where {@code up} runs its node. */
    interface Host {
        Node start(LoadedConfig loaded, Lost lost) throws StartRefused;
    }

    Main(PrintStream out, PrintStream err, Map<String, String> environment) {
        this(out, err, environment, Main::startAsProcess);
    }

    Main(PrintStream out, PrintStream err, Map<String, String> environment, Host host) {
        this.host = host;
        this.out = out;
        this.err = err;
        this.environment = Variables.clean(environment);
    }

    public static void main(String[] args) {
        configureLibraries();
        int code = new Main(System.out, System.err, System.getenv()).run(List.of(args));
        // A node that runs ends by a signal: see Shutdown.
        if (code != DONE || args.length == 0 || !args[0].equals("up")) {
            System.exit(code);
        }
    }

    /**
     * Netty's adaptive allocator keeps direct memory after many clients have sent half a frame. In the end no large
     * read finds a buffer, and clients that send much are cut off for good.
     *
     * <p>An event loop that has many tasks reads from no client for up to a second, unless it is told to look sooner.
     *
     * <p>JRaft keeps up to 4,096 buffers of up to 4 MB for each thread, for later requests. It reads each 128 kB of
     * a snapshot into a buffer that grows by 1 kB at a time, and is copied each time.
     *
     * <p>Hazelcast looks names up through the JDK, which keeps an address for 30 s and a failure for 10 s.
     */
    static void configureLibraries() {
        setUnlessSet("io.netty.allocator.type", "pooled");
        setUnlessSet("io.netty.eventLoop.maxTaskProcessingQuantumMs", "100");
        setUnlessSet("jraft.recyclers.maxCapacityPerThread", "0");
        setUnlessSet("jraft.byte_buf.size", String.valueOf(128 << 10));
        Security.setProperty("networkaddress.cache.ttl", String.valueOf(NameResolution.CACHE_SECONDS));
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static void setUnlessSet(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /** The exit code; 0 for {@code up} means that the node serves. */
    int run(List<String> args) {
        MisspeltVariables.warnings(environment.keySet()).forEach(warning -> err.println("sluice: warning: " + warning));

        try {
            return dispatch(args);
        } catch (ConfigException e) {
            err.println(e.getMessage());
            return e.isUsage() ? USAGE : REFUSED;
        } catch (StartRefused e) {
            err.println(e.getMessage());
            return REFUSED;
        } catch (RuntimeException | Error bug) {
            // Thrown on, it would end this thread only: those of a node that has started in part keep the process
            // alive.
            err.println("ended by an unexpected error:");
            bug.printStackTrace(err);
            return REFUSED;
        }
    }

    private int dispatch(List<String> args) throws ConfigException, StartRefused {
        if (starts(args, "help") || args.contains("--help")) {
            out.print(Manual.text());
            return DONE;
        }
        if (args.contains("--version")) {
            out.println(ReleaseVersion.LINE);
            out.flush();
            return DONE;
        }
        if (starts(args, "up")) {
            List<String> flags = new ArrayList<>(args.subList(1, args.size()));
            Lost lost = new Lost(flags.remove("--replace"), flags.remove("--new-secret"));
            ProcessResources resources = new ProcessResources(
                    Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory(), maxOpenFiles());
            out.println(host.start(load(flags, resources), lost).readyLine());
            out.flush();
            return DONE;
        }
        if (starts(args, "config", "print")) {
            out.print(new ConfigPrinter(load(args.subList(2, args.size()), resourcesOfANode())).print());
            return DONE;
        }
        if (starts(args, "log", "verify") && args.size() == 3) {
            return VerifyCommand.run(Path.of(args.get(2)), out) ? DONE : REFUSED;
        }
        if (starts(args, "restore") || starts(args, "recover")) {
            return rebuild(args.get(0), args.subList(1, args.size()));
        }
        MigrateCommand migrate = starts(args, "migrate") ? MigrateCommand.parse(args.subList(1, args.size())) : null;
        if (migrate != null) {
            migrate.run(out, err);
            return DONE;
        }
        err.println("'" + String.join(" ", args) + "' is none of these commands:");
        err.print(Manual.SYNOPSIS);
        return USAGE;
    }

    private int rebuild(String command, List<String> args) throws StartRefused {
        RebuildOptions options;
        try {
            options = RebuildOptions.parse(command, args);
        } catch (IllegalArgumentException e) {
            err.println(command + ": " + e.getMessage());
            err.print(Manual.SYNOPSIS);
            return USAGE;
        }
        if (command.equals("restore")) {
            new RestoreCommand(options, environment).run(out, err);
        } else {
            new RecoverCommand(options).run(out, err);
        }
        return DONE;
    }

    private static Node startAsProcess(LoadedConfig loaded, Lost lost) throws StartRefused {
        ParentWatch.start();
        LogOutput.apply(loaded.config().logging());
        SighupHandler.install(() -> {});
        Node node = Node.start(loaded, lost);
        SighupHandler.install(node::reload);
        Shutdown.onSignal(node);
        ThreadPriorities.apply();
        return node;
    }

    private LoadedConfig load(List<String> args, ProcessResources resources) throws ConfigException {
        List<String> flags = new ArrayList<>(args);
        String named = environment.getOrDefault("SLUICE_CONFIG", "");
        @Nullable String file = named.isEmpty() ? null : named;
        for (int i = 0; i < flags.size(); i++) {
            if (flags.get(i).startsWith("--config=")) {
                file = flags.remove(i).substring("--config=".length());
            } else if (flags.get(i).equals("--config") && i + 1 < flags.size()) {
                file = flags.remove(i + 1);
                flags.remove(i);
            }
        }
        return new ConfigLoader().load(file == null ? null : Path.of(file), environment, flags, resources);
    }

    /** As the virtual machine has it, which raises the soft limit to the hard one. */
    private static long maxOpenFiles() {
        try {
            ObjectName system = new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME);
            Object max = ManagementFactory.getPlatformMBeanServer().getAttribute(system, "MaxFileDescriptorCount");
            return ((Number) max).longValue();
        } catch (JMException noUnix) {
            return Long.MAX_VALUE;
        }
    }

    private ProcessResources resourcesOfANode() {
        long heapBytes = heapOfANode();
        return new ProcessResources(heapBytes, heapBytes, maxOpenFiles());
    }

    /** What the launcher would give a node; this process may have less. */
    private long heapOfANode() {
        Matcher told = HEAP.matcher(environment.getOrDefault("SLUICE_HEAP", "512m"));
        long bytes = told.matches() ? Long.parseLong(told.group(1)) : 512 << 20;
        String unit = told.matches() ? told.group(2).toLowerCase(Locale.ROOT) : "";
        return bytes << 10 * " kmg".indexOf(unit.isEmpty() ? " " : unit);
    }

    private static boolean starts(List<String> args, String... words) {
        return args.size() >= words.length && args.subList(0, words.length).equals(List.of(words));
    }
}
