package io.sluice.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Our modules, what each may import, and what each shows to the others: the manual's module table as code.
 */
enum Module {
    CONFIG("config", Shows.ROOT),
    METRICS("metrics", Shows.ROOT),
    PROTOCOL("protocol", Shows.ALL),
    VERTX_ACCESS("vertxaccess", Shows.ROOT),
    ARCHIVE("archive", Shows.ROOT, PROTOCOL),
    LOG("log", Shows.API, CONFIG, METRICS, VERTX_ACCESS),
    QUEUE_GROUPS("queuegroups", Shows.API, PROTOCOL, LOG, CONFIG, METRICS, VERTX_ACCESS),
    TENANT_MANAGER("tenantmanager", Shows.API, PROTOCOL, ARCHIVE, LOG, QUEUE_GROUPS, CONFIG, METRICS, VERTX_ACCESS),
    GATEWAY("gateway", Shows.API, PROTOCOL, QUEUE_GROUPS, TENANT_MANAGER, CONFIG, METRICS, VERTX_ACCESS),
    GATEWAY_SQS("gatewaysqs", Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, METRICS),
    GATEWAY_AMQP091("gatewayamqp091", Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, CONFIG, METRICS),
    GATEWAY_MQTT("gatewaymqtt", Shows.API, PROTOCOL, QUEUE_GROUPS, GATEWAY, TENANT_MANAGER, CONFIG, METRICS),
    GATEWAY_KAFKA("gatewaykafka", Shows.API, PROTOCOL, QUEUE_GROUPS, GATEWAY, TENANT_MANAGER, CONFIG, METRICS),
    GATEWAY_AMQP("gatewayamqp", Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, CONFIG, METRICS),
    GATEWAY_EVENTBUS("gatewayeventbus", Shows.API, PROTOCOL, GATEWAY, TENANT_MANAGER, METRICS),
    FORMAT0("format0", Shows.ALL, PROTOCOL, ARCHIVE, GATEWAY),
    CONSOLE("console", Shows.ROOT),
    LOCAL("local", Shows.ALL),
    CLIENT("client", Shows.ALL, PROTOCOL, LOCAL, VERTX_ACCESS),
    TESTKIT("testkit", Shows.ALL, CLIENT, LOCAL),
    CONNECT("connect", Shows.NOTHING, CLIENT, LOCAL, PROTOCOL, CONFIG),
    JET("jet", Shows.NOTHING, CLIENT, PROTOCOL),
    SPRING("spring", Shows.NOTHING, CLIENT, PROTOCOL),
    CLI("cli", Shows.NOTHING, CLIENT, LOCAL, PROTOCOL, ARCHIVE, CONFIG),
    APP(
            "app",
            Shows.NOTHING,
            CONFIG,
            METRICS,
            PROTOCOL,
            ARCHIVE,
            LOG,
            QUEUE_GROUPS,
            TENANT_MANAGER,
            GATEWAY,
            GATEWAY_SQS,
            GATEWAY_AMQP091,
            GATEWAY_MQTT,
            GATEWAY_KAFKA,
            GATEWAY_AMQP,
            GATEWAY_EVENTBUS,
            FORMAT0,
            CONSOLE,
            VERTX_ACCESS),
    BENCHMARK("benchmark", Shows.NOTHING, CLIENT, LOCAL, QUEUE_GROUPS, LOG, PROTOCOL, CONFIG, METRICS);

    /**
     * What of a module its importers may name; {@code .api} and {@code .spi} packages are open wherever the module is.
     */
    private enum Shows {
        NOTHING,
        API,
        ROOT,
        ALL
    }

    static final String OURS = "io.sluice.";

    private static final Map<String, Module> BY_ROOT_PACKAGE = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(module -> module.rootPackage, module -> module));

    private final String rootPackage;
    private final Shows shows;
    private final List<Module> imports;

    Module(String name, Shows shows, Module... imports) {
        this.rootPackage = OURS + name;
        this.shows = shows;
        this.imports = List.of(imports);
    }

    static Optional<Module> of(JavaClass type) {
        String name = type.getPackageName();
        int end = name.indexOf('.', OURS.length());
        return Optional.ofNullable(BY_ROOT_PACKAGE.get(end < 0 ? name : name.substring(0, end)));
    }

    boolean owns(JavaClass type) {
        return of(type).equals(Optional.of(this));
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
}
