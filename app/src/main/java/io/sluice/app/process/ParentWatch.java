package io.sluice.app.process;

/**
 * Ends this node with the process that started it, where that names itself in the property {@code sluice.node.parent}:
 * it may be killed before it can end its nodes.
 */
public final class ParentWatch {
    private ParentWatch() {}

    public static void start() {
        Long pid = Long.getLong("sluice.node.parent");
        if (pid == null) {
            return;
        }
        Thread watch = new Thread(() -> awaitEnd(pid), "parent-watch");
        watch.setDaemon(true);
        watch.start();
    }

    private static void awaitEnd(long pid) {
        ProcessHandle.of(pid).ifPresent(parent -> parent.onExit().join());
        System.exit(0);
    }
}
