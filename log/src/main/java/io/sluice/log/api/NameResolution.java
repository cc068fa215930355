package io.sluice.log.api;

import io.vertx.core.dns.AddressResolverOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The DNS options with which a node resolves the names of other nodes, whose addresses may change at any time.
 *
 * <p>By default, Vert.x caches an address for its whole TTL and reads the hosts file once. It applies {@code ndots}
 * only if it is given the search domains.
 */
public final class NameResolution {
    /** The longest time for which an address is used without a new look-up. */
    public static final int CACHE_SECONDS = 2;

    private NameResolution() {}

    /** Returns the reason for closing a connection whose node's name now resolves to another address. */
    public static String moved(String node) {
        return "the name of node " + node + " has another address now";
    }

    /** Returns the resolver options for a Vert.x instance that connects to other nodes. */
    public static AddressResolverOptions options() {
        try {
            return options(Files.readAllLines(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1));
        } catch (IOException notOnThisSystem) {
            return options(List.of());
        }
    }

    static AddressResolverOptions options(List<String> resolvConf) {
        AddressResolverOptions options = new AddressResolverOptions()
                .setCacheMaxTimeToLive(CACHE_SECONDS)
                .setHostsRefreshPeriod(CACHE_SECONDS)
                .setHostsRefreshPeriodUnit(TimeUnit.SECONDS);
        for (String line : resolvConf) {
            List<String> words = List.of(line.replaceFirst("[#;].*", "").trim().split("\\s+", -1));
            if (words.size() > 1 && List.of("search", "domain").contains(words.get(0))) {
                options.setSearchDomains(words.subList(1, words.size()));
            } else if (words.get(0).equals("options")) {
                words.stream()
                        .filter(word -> word.matches("ndots:\\d{1,2}"))
                        .forEach(word -> options.setNdots(Integer.parseInt(word.substring("ndots:".length()))));
            }
        }
        return options;
    }
}
