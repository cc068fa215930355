package io.sluice.benchmark.tenants;

import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Warmup;
import java.util.Arrays;
import java.util.stream.Collectors;

/** What {@code bench tenants} measures, by name. */
enum Scenario {
    FLAT_OUT(
            "flat-out",
            "one pair, 8 queues of one tenant, 8 tenants, 64 tenants, each as fast as they can",
            new FlatOut()),
    BESIDE_FLOODS(
            "beside-floods",
            "a tenant at 500 msg/s beside 4 floods: in their first 5 s on a new node, and after the warm-up",
            BesideFloods.USUAL),
    BESIDE_CONSUMED(
            "beside-consumed",
            "the same, and the floods have consumers, so their backlog is steady",
            BesideFloods.CONSUMED),
    CAPPED_DISK("capped-disk", "the same on a disk that writes only 20 MB/s", BesideFloods.CAPPED),
    CAPPED_CLUSTER(
            "capped-cluster",
            "three nodes whose disks write 10 MB/s: a tenant at 200 msg/s beside 4 floods that another node leads",
            new CappedCluster()),
    BESIDE_CONSOLIDATION(
            "beside-consolidation",
            "a tenant at 500 msg/s beside streams that get 10,000 single messages per second; a run is six times"
                    + " --seconds, and at least a minute",
            new BesideConsolidation()),
    SMALL_TENANTS(
            "small-tenants",
            "200 tenants at 10 msg/s, 400 connections in one client runtime",
            new SteadyTenants(200, 10, false)),
    CLIENT_RUNTIMES(
            "client-runtimes",
            "200 tenants at 10 msg/s, 400 connections, each with a client runtime of its own",
            new SteadyTenants(200, 10, true)),
    THOUSAND_TENANTS(
            "thousand-tenants", "1,000 tenants at 5 msg/s, two connections each", new SteadyTenants(1_000, 5, false)),
    ONE_PRODUCER("one-producer", "one producer at 2,000 msg/s", new SteadyTenants(1, 2_000, false)),
    CLIENT_DEFAULTS(
            "client-defaults",
            "one producer and one consumer with the Java client's defaults; a run is six times --seconds",
            new ClientDefaults()),
    EQUAL_FLOODS(
            "equal-floods",
            "1,000 tenants that flood, and how equal their shares are (Jain's index)",
            new EqualFloods());

    private final String label;
    private final String description;
    private final Measurement measurement;

    Scenario(String label, String description, Measurement measurement) {
        this.label = label;
        this.description = description;
        this.measurement = measurement;
    }

    String label() {
        return label;
    }

    String description() {
        return description;
    }

    Medians measure(Options options, Warmup warmup) throws Exception {
        Medians medians = new Medians(description);
        measurement.run(options, warmup, medians);
        return medians;
    }

    /** @throws IllegalArgumentException for an unknown one; the message names all */
    static Scenario of(String label) {
        return Arrays.stream(values())
                .filter(each -> each.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no scenario '" + label + "'; there are "
                        + Arrays.stream(values()).map(Scenario::label).collect(Collectors.joining(", "))));
    }
}
