package io.sluice.benchmark.isolation.attack;

import io.sluice.protocol.frame.Failure;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Tries wrong keys of the victim, from the victim's own address and from others. */
final class LoginFlood implements Attack {
    private static final int UNANSWERED = 300;

    private final Target target;
    private final Herd waiting = new Herd(UNANSWERED);
    private long number;

    LoginFlood(Target target) {
        this.target = target;
    }

    @Override
    public boolean strike() throws IOException {
        InetSocketAddress from = number % 2 == 0 ? new InetSocketAddress("127.0.0.1", 0) : Target.ownAddress();
        RawLink link = RawLink.open(target.tcp(), from, target.scratch());
        waiting.add(link);
        link.send(RawLink.hello(target.order().victim(), "slk_" + number++));
        target.tally().add("logins tried");
        waiting.tend(
                4,
                each -> each.receive(frame -> target.tally().add("logins refused", frame instanceof Failure ? 1 : 0)));
        return true;
    }

    @Override
    public void close() {
        waiting.close();
    }
}
