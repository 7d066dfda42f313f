package io.concordat.acceptance.operator;

import io.concordat.api.Node;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Follows one plan, with checks after every step. It ends at the first step that has a fault. */
final class Run {
    private static final int STEPS_PER_DEEP_CHECK = 6;

    /** Several waits follow each other in one procedure. */
    private static final long STEP_SECONDS = 4 * Patience.LIMIT.toSeconds();

    private final Site site;
    private final Findings findings;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Tellers tellers;
    private final Operator operator;
    private final Checks checks;

    Run(Site site) {
        this.site = site;
        findings = site.findings;
        tellers = new Tellers(site);
        operator = new Operator(site, tellers, threads);
        checks = new Checks(site);
    }

    void follow(Plan plan) {
        try {
            Leaks leaks = new Leaks();
            operator.setUp(plan.setUp());
            checks.allHaveCaughtUp(false);
            tellers.start();
            for (List<Plan.Action> step : plan.steps()) {
                perform(step);
                if (findings.hasFaults()) {
                    return;
                }
            }
            end(leaks);
        } catch (Exception e) {
            findings.fault("step", e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e);
            describeHang();
        }
    }

    private void perform(List<Plan.Action> step) throws Exception {
        Member away = site.away();
        findings.say(
                Plan.text(step) + "  under " + site.configuration().roster().protocol() + " on "
                        + site.members().stream().map(member -> member.id).toList()
                        + (away == null ? "" : " without " + away.id));
        site.releaseClaims();
        site.shell.overlapping(step.size() > 1);
        List<Future<?>> actions = new ArrayList<>();
        for (Plan.Action action : step) {
            // Up to a second, so that the second action meets each stage of the first.
            Thread.sleep(actions.isEmpty() ? 0 : action.choice() * action.choice() / 3);
            actions.add(threads.submit(() -> {
                operator.perform(action);
                return action;
            }));
        }
        for (Future<?> action : actions) {
            action.get(STEP_SECONDS, TimeUnit.SECONDS);
        }
        site.shell.overlapping(false);
        if (step.get(0).procedure().kind != Procedure.Kind.CIRCUMSTANCE) {
            site.branches.stepEnded();
            tellers.stepEnded();
            check(findings.count("steps") % STEPS_PER_DEEP_CHECK == 0);
        }
    }

    private void check(boolean deep) throws Exception {
        if (!tellers.isIdle()) {
            checks.aRepeatGetsTheFirstReply();
            checks.fencesGrow();
        }
        checks.allHaveCaughtUp(deep);
        if (deep) {
            checks.statesHaveNeverDiffered();
        }
    }

    private void end(Leaks leaks) throws Exception {
        findings.say("the last checks");
        site.bringBack();
        site.branches.hangFor(0);
        tellers.stop();
        check(true);
        checks.removedGroupsHaveNoStores();
        site.stopAll();
        checks.stoppedMembersAreIntact();
        threads.shutdown();
        try {
            Patience.await("the end of all threads", () -> leaks.find(site.work).isEmpty());
        } catch (TimeoutException e) {
            findings.fault("leak", leaks.find(site.work).toString());
        }
    }

    private void describeHang() {
        for (Member member : site.members()) {
            Node node = member.node;
            findings.say(member + (node == null ? " is stopped" : " has the conditions " + node.conditions()));
        }
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> findings.log("-- " + thread + " " + Arrays.toString(stack)));
    }
}
