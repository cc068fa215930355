package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.closure.ClosureQueueImpl;
import io.sluice.log.api.LogUnavailableException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AppendClosureTest {
    /** A caller repeats an entry that was not logged, so a wrong answer here would log it twice. */
    @Test
    void anEntryThatJRaftDropsWhenItsLeaderStepsDownMayStillCommit() {
        AppendClosure append = new AppendClosure(() -> "b");
        ClosureQueueImpl logged = new ClosureQueueImpl("test");
        logged.appendPendingClosure(append);

        logged.clear();

        assertThatThrownBy(() -> append.future().get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(LogUnavailableException.class);
    }
}
