package io.sluice.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Our modules, what each may import, and what each shows to the others: the manual's module table as code.
 *
 * <p>Adapters are not listed. Each folder in {@code adapters} is one, so the rules cover a new adapter by default.
 */
final class Module {
    static final String OURS = "io.sluice.";

    static final Module CONFIG = new Module("config", Shows.ROOT);
    static final Module METRICS = new Module("metrics", Shows.ROOT);
    static final Module PROTOCOL = new Module("protocol", Shows.ALL);
    static final Module VERTX_ACCESS = new Module("vertxaccess", Shows.ROOT);
    static final Module ARCHIVE = new Module("archive", Shows.ROOT, PROTOCOL);
    static final Module LOG = new Module("log", Shows.API, CONFIG, METRICS, VERTX_ACCESS);
    static final Module QUEUE_GROUPS =
            new Module("queuegroups", Shows.API, PROTOCOL, LOG, CONFIG, METRICS, VERTX_ACCESS);
    static final Module TENANT_MANAGER =
            new Module("tenantmanager", Shows.API, PROTOCOL, ARCHIVE, LOG, QUEUE_GROUPS, CONFIG, METRICS, VERTX_ACCESS);
    static final Module GATEWAY =
            new Module("gateway", Shows.API, PROTOCOL, QUEUE_GROUPS, TENANT_MANAGER, CONFIG, METRICS, VERTX_ACCESS);
    static final Module FORMAT0 = new Module("format0", Shows.ALL, PROTOCOL, ARCHIVE, GATEWAY);
    static final Module CONSOLE = new Module("console", Shows.ROOT);
    static final Module LOCAL = new Module("local", Shows.ALL);
    static final Module CLIENT = new Module("client", Shows.ALL, PROTOCOL, LOCAL, VERTX_ACCESS);
    static final Module TESTKIT = new Module("testkit", Shows.ALL, CLIENT, LOCAL);
    static final Module CONNECT = new Module("connect", Shows.NOTHING, CLIENT, LOCAL, PROTOCOL, CONFIG);
    static final Module JET = new Module("jet", Shows.NOTHING, CLIENT, PROTOCOL);
    static final Module SPRING = new Module("spring", Shows.NOTHING, CLIENT, PROTOCOL);
    static final Module CLI = new Module("cli", Shows.NOTHING, CLIENT, LOCAL, PROTOCOL, ARCHIVE, CONFIG);
    static final Module BENCHMARK =
            new Module("benchmark", Shows.NOTHING, CLIENT, LOCAL, QUEUE_GROUPS, LOG, PROTOCOL, CONFIG, METRICS);

    /** One module for each root package in the sources below {@code adapters}, whether Maven builds it or not. */
    static final List<Module> ADAPTERS = foldersIn(Path.of("..", "..", "adapters")).stream()
            .map(folder -> folder.resolve("src/main/java/io/sluice"))
            .filter(Files::isDirectory)
            .flatMap(sources -> foldersIn(sources).stream())
            .map(rootPackage -> adapter(rootPackage.getFileName().toString()))
            .toList();

    static final Module APP = new Module(
            "app",
            Shows.NOTHING,
            withAdapters(
                    CONFIG,
                    METRICS,
                    PROTOCOL,
                    VERTX_ACCESS,
                    ARCHIVE,
                    LOG,
                    QUEUE_GROUPS,
                    TENANT_MANAGER,
                    GATEWAY,
                    CONSOLE));

    private static final Map<String, Module> BY_ROOT_PACKAGE = Stream.concat(
                    APP.imports.stream(), Stream.of(APP, LOCAL, CLIENT, TESTKIT, CONNECT, JET, SPRING, CLI, BENCHMARK))
            .collect(Collectors.toUnmodifiableMap(module -> module.rootPackage, module -> module));

    /**
     * What of a module its importers may name; {@code .api} and {@code .spi} packages are open wherever the module is.
     */
    private enum Shows {
        NOTHING,
        API,
        ROOT,
        ALL
    }

    private final String rootPackage;
    private final Shows shows;
    private final List<Module> imports;

    private Module(String name, Shows shows, Module... imports) {
        this.rootPackage = OURS + name;
        this.shows = shows;
        this.imports = List.of(imports);
    }

    /** Returns the adapter with this root package. Only adapters that differ from the default have a case. */
    private static Module adapter(String name) {
        return switch (name) {
            case "format0" -> FORMAT0;
            case "gatewaysqs", "gatewayeventbus" ->
                new Module(name, Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, METRICS);
            case "gatewaymqtt", "gatewaykafka", "gatewayrocketmq" ->
                new Module(name, Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, CONFIG, METRICS, QUEUE_GROUPS);
            default -> new Module(name, Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, CONFIG, METRICS);
        };
    }

    private static Module[] withAdapters(Module... others) {
        return Stream.concat(Stream.of(others), ADAPTERS.stream()).toArray(Module[]::new);
    }

    private static List<Path> foldersIn(Path parent) {
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(Files::isDirectory).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Optional<Module> of(JavaClass type) {
        String name = type.getPackageName();
        int end = name.indexOf('.', OURS.length());
        return Optional.ofNullable(BY_ROOT_PACKAGE.get(end < 0 ? name : name.substring(0, end)));
    }

    /** Returns the module whose main sources are in this directory of the checkout. */
    static Optional<Module> in(Path directory) {
        return BY_ROOT_PACKAGE.values().stream()
                .filter(module -> Files.isDirectory(
                        directory.resolve("src/main/java").resolve(module.rootPackage.replace('.', '/'))))
                .findAny();
    }

    /** Whether the module needs the jars of a node, to start it in a child JVM. */
    boolean startsNodes() {
        return this == TESTKIT || this == BENCHMARK;
    }

    boolean owns(JavaClass type) {
        return of(type).equals(Optional.of(this));
    }

    boolean isAdapter() {
        return ADAPTERS.contains(this);
    }

    boolean runsInANode() {
        return this == APP || APP.mayImport(this);
    }

    boolean mayImport(Module other) {
        return imports.contains(other);
    }

    /**
     * Main wires, so it also sees the root packages that hold what a module is started by; benchmarks measure insides.
     */
    boolean maySee(Module owner, JavaClass type) {
        String inside = type.getPackageName().substring(owner.rootPackage.length());
        boolean root = inside.isEmpty();
        return owner.shows == Shows.ALL
                || owner.shows == Shows.ROOT && root
                || owner.shows != Shows.NOTHING && (inside + '.').matches("\\.(api|spi)\\..*")
                || this == APP && root
                || this == BENCHMARK;
    }

    @Override
    public String toString() {
        return rootPackage;
    }
}
