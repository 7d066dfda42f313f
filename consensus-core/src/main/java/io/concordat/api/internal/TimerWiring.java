package io.concordat.api.internal;

/** Whether anything runs a queue of timers. A machine that forgets to ask its own would never see them expire. */
public final class TimerWiring {
    private final String name;
    private boolean isWired;

    TimerWiring(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** The engine drives the queue, or the machine has asked it for its deadline. */
    public void markWired() {
        isWired = true;
    }

    public boolean isWired() {
        return isWired;
    }
}
