package io.sluice.log.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.util.SignalHelper;
import java.util.List;

/** Disables JRaft's handler of the signal USR2, which would write diagnostic files into the working directory. */
final class RaftSignals {
    private static final String SIGNAL = "USR2";

    private RaftSignals() {}

    /**
     * Replaces JRaft's handler with one that does nothing. JRaft has no setting for this. It registers its handler when
     * its node's class is loaded, so this method loads that class first.
     */
    static void silence() {
        NodeImpl.GLOBAL_NUM_NODES.get();
        if (SignalHelper.supportSignal()) {
            SignalHelper.addSignal(SIGNAL, List.of());
        }
    }
}
