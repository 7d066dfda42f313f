package jobs;

import io.concordat.api.Command;

public final class JobQueueV2 extends JobQueue {
    @Override
    public String version() {
        return "2";
    }

    @Override
    protected Reply execute(Request command, Command context) {
        return command instanceof Cancel cancel ? remove(cancel.number()) : super.execute(command, context);
    }
}
