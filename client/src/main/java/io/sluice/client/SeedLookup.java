package io.sluice.client;

import io.vertx.core.dns.AddressResolverOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The DNS options with which the client resolves the names of nodes, whose addresses may change at any time. */
final class SeedLookup {
    private static final int CACHE_SECONDS = 2;
    private static final Pattern SEARCH = Pattern.compile("(?m)^(?:search|domain)[ \\t]+([^#;\\s][^#;\\n]*)");
    private static final Pattern NDOTS = Pattern.compile("(?m)^options[^#;\\n]*ndots:(\\d{1,2})");

    private SeedLookup() {}

    static AddressResolverOptions options() {
        try {
            return options(Files.readString(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1));
        } catch (IOException notOnThisSystem) {
            return options("");
        }
    }

    /**
     * Overrides Vert.x's defaults, which cache an address for its whole TTL, read the hosts file once, and ignore
     * {@code ndots}.
     */
    static AddressResolverOptions options(String resolvConf) {
        AddressResolverOptions options = new AddressResolverOptions()
                .setCacheMaxTimeToLive(CACHE_SECONDS)
                .setHostsRefreshPeriod(CACHE_SECONDS)
                .setHostsRefreshPeriodUnit(TimeUnit.SECONDS);
        SEARCH.matcher(resolvConf)
                .results()
                .forEach(line ->
                        options.setSearchDomains(List.of(line.group(1).strip().split("\\s+", -1))));
        NDOTS.matcher(resolvConf).results().forEach(line -> options.setNdots(Integer.parseInt(line.group(1))));
        return options;
    }
}
