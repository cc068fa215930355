package io.sluice.benchmark.isolation.attack;

import io.sluice.benchmark.isolation.attack.Order.Hostile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The JVM of the attackers. Reads an {@link Order} from its input, says {@code ready} when everything is prepared,
 * attacks, and says what it got several times a second. Ends when its input does, so it never outlives who started it.
 */
public final class Attackers {
    /** In the tally: how often an attack failed and was started again. */
    public static final String RESTARTS = "restarted";

    private static final int REPORT_MS = 200;
    private static final int REST_MS = 1;
    private static final int AFTER_FAILURE_MS = 5;

    private final Order order;
    private final Tally tally = new Tally();

    private Attackers(Order order) {
        this.order = order;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Order order = Order.decode(input.readLine());
        Thread unused = start("input", () -> endWith(input));
        new Attackers(order).run();
    }

    private static void endWith(BufferedReader input) {
        try {
            while (input.readLine() != null) {
                // Nothing more is said.
            }
        } catch (IOException gone) {
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private void run() throws InterruptedException {
        List<AttackKind> kinds = order.attacks().stream().map(AttackKind::of).toList();
        for (AttackKind kind : kinds) {
            prepare(kind);
        }
        System.out.println("ready");
        for (AttackKind kind : kinds) {
            for (Hostile self : order.tenants()) {
                for (int i = 0; i < kind.threads(); i++) {
                    Thread unused =
                            start(kind.label(), () -> attack(kind, Target.of(order, self, kind.label(), tally)));
                }
            }
        }
        while (true) {
            System.out.println(tally.encode());
            Thread.sleep(REPORT_MS);
        }
    }

    /** For all tenants at the same time. */
    private void prepare(AttackKind kind) throws InterruptedException {
        List<Thread> threads = order.tenants().stream()
                .map(self -> start("preparing", () -> prepare(kind, self)))
                .toList();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** An attack that cannot be prepared as a whole goes on with what is there: the node may be what holds it up. */
    private void prepare(AttackKind kind, Hostile self) {
        try {
            kind.prepare(Target.of(order, self, kind.label(), new Tally()));
        } catch (IOException e) {
            System.err.println(kind.label() + " of " + self + " is not prepared: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Never gives up: restarts whatever the node ends. */
    private void attack(AttackKind kind, Target target) {
        try {
            while (true) {
                try (Attack attack = kind.make(target)) {
                    strikeOn(attack);
                } catch (IOException ended) {
                    tally.add(RESTARTS);
                    Thread.sleep(AFTER_FAILURE_MS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void strikeOn(Attack attack) throws IOException, InterruptedException {
        while (true) {
            if (!attack.strike()) {
                Thread.sleep(REST_MS);
            }
        }
    }
}
