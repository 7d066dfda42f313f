package io.concordat.engine.internal.execution;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateTimers;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Each command is the seed of some reads and writes, and gets a digest of what they saw. Some commands throw, and
 * {@code open} and timers write too. The recorded states of {@link DiskMoveTest} rest on exactly this behaviour.
 */
@NullMarked
final class RandomAccesses implements StateMachine {
    private static final int KEYS = 2_000;
    private static final int NEAR = 40;

    /** Holds the last digest. */
    private static final Bytes LAST = Bytes.EMPTY;

    private KeyedState state;
    private StateTimers timers;
    private Hash seen = Hash.ZERO;
    private boolean staysInUse;

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) (number / 25), (byte) (number % 25)});
    }

    @Override
    public void open(KeyedState opened) {
        state = opened;
        timers = new StateTimers(opened, "timers");
        if (opened.get(LAST) == null) {
            for (int i = 0; i < KEYS; i++) {
                opened.put(key(i), i % 250 < 3 ? Bytes.wrap(new byte[200_000]) : key(i));
            }
            opened.put(LAST, Hash.ZERO.bytes());
        } else {
            access("open");
        }
    }

    @Override
    public Bytes apply(Command command) {
        Random random = access(command.bytes().toUtf8());
        timers.set("t" + random.nextInt(50), command.clusterNanos() + 1 + random.nextInt(500_000_000));
        staysInUse = random.nextBoolean();
        if (random.nextInt(12) == 0) {
            throw new IllegalStateException("on purpose");
        }
        return Bytes.utf8(seen.toHex());
    }

    private Random access(String seed) {
        seen = Hash.of(Objects.requireNonNull(state.get(LAST)), Bytes.utf8(seed));
        Random random = new Random(seen.bytes().u64(0));
        int near = random.nextBoolean() ? 0 : random.nextInt(KEYS - NEAR);
        int scope = random.nextInt(2);
        KeyedState part = state.scoped(key(near).slice(0, scope));
        for (int i = 0; i < 8; i++) {
            access(part, () -> key(near + random.nextInt(NEAR)).slice(scope, 2 - scope), random);
        }
        state.put(LAST, seen.bytes());
        return random;
    }

    private void access(KeyedState part, Supplier<Bytes> keys, Random random) {
        KeyRange forward = KeyRange.all().from(keys.get()).through(keys.get()).limit(random.nextInt(30));
        KeyRange range = random.nextBoolean() ? forward : forward.reversed();
        switch (random.nextInt(6)) {
            case 0 -> part.put(keys.get(), seen.bytes());
            case 1 -> see(Bytes.EMPTY, Bytes.utf8(Boolean.toString(part.remove(keys.get()))));
            case 2 -> see(Bytes.EMPTY, Objects.requireNonNullElse(part.get(keys.get()), Bytes.EMPTY));
            case 3 -> see(Bytes.EMPTY, Bytes.utf8(Long.toString(part.count(range))));
            case 4 ->
                part.scan(range, (key, value) -> {
                    part.remove(keys.get());
                    part.put(keys.get(), key);
                    return see(key, value) && random.nextInt(10) > 0;
                });
            default -> {
                try (View view = part.freeze()) {
                    part.put(keys.get(), seen.bytes());
                    part.remove(keys.get());
                    view.scan(range, this::see);
                }
            }
        }
    }

    private boolean see(Bytes key, Bytes value) {
        seen = Hash.of(seen.bytes(), key, value.slice(0, Math.min(value.length(), Hash.LENGTH)));
        return true;
    }

    @Override
    public boolean rolledBack() {
        return staysInUse;
    }

    @Override
    public long nextDeadline() {
        return timers.nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        timers.expire(due, this::access);
    }

    /** A digest of the whole state. */
    @Override
    public Bytes query(Query query) {
        seen = Hash.ZERO;
        state.scan(KeyRange.all(), this::see);
        return seen.bytes();
    }
}
