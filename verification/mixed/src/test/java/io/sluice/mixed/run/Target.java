package io.sluice.mixed.run;

/** A queue or an exchange of a tenant. */
public record Target(String group, String queue) {
    public static Target parse(String address) {
        String[] parts = address.split("/", 2);
        return new Target(parts[0], parts[1]);
    }

    /** Below the tenant's path in the admin API. */
    public String path() {
        return "/groups/" + group + "/queues/" + queue;
    }

    public Target sibling(String name) {
        return new Target(group, name);
    }

    @Override
    public String toString() {
        return group + "/" + queue;
    }
}
