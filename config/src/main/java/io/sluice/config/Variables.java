package io.sluice.config;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Undoes what platforms do to the environment of a node or a command.
 *
 * <p>A <em>link</em> is a variable by which Kubernetes or Docker announces a service. The links of a service named
 * {@code sluice} or {@code sluice-…} look like settings, and some have the very name of a setting.
 */
public final class Variables {
    static final String PREFIX = "SLUICE_";

    private static final String DATA = "SLUICE_NODE_DATA";
    private static final Pattern LINK_NAME = Pattern.compile("SLUICE_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.+)?"
            + "|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|ADDR|START|END|PORT(_START|_END)?))?)");
    /** The value of a link {@code …_PORT}. */
    private static final Pattern LINK_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");
    /** The value of Docker's link {@code …_NAME}. */
    private static final Pattern LINK_PATH = Pattern.compile("/[^/]+/[^/]+");

    private Variables() {}

    /** Returns the environment without links, and with trimmed values in the variables of Sluice and of S3. */
    public static Map<String, String> clean(Map<String, String> environment) {
        // Docker repeats the variables of a linked container as ALIAS_ENV_….
        List<String> copied = environment.entrySet().stream()
                .filter(variable -> isContainerName(variable.getKey(), variable.getValue()))
                .map(variable -> variable.getKey().replaceFirst("NAME$", "ENV_"))
                .toList();
        Map<String, String> cleaned = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (!name.startsWith(PREFIX)) {
                cleaned.put(name, name.startsWith("AWS_") ? InputText.trim(value) : value);
            } else if (!isLink(name, value) && copied.stream().noneMatch(name::startsWith)) {
                cleaned.put(name, namesExistingData(name, value) ? value : InputText.trim(value));
            }
        });
        return cleaned;
    }

    /** Returns whether this is the data directory and exists under exactly this name, however odd the name is. */
    static boolean namesExistingData(String name, String value) {
        return name.equals(DATA) && new File(value).isDirectory();
    }

    private static boolean isLink(String name, String value) {
        return LINK_NAME.matcher(name).matches()
                || (name.endsWith("_PORT") && LINK_ADDRESS.matcher(value).matches())
                || isContainerName(name, value);
    }

    private static boolean isContainerName(String name, String value) {
        return name.endsWith("_NAME") && LINK_PATH.matcher(value).matches();
    }
}
