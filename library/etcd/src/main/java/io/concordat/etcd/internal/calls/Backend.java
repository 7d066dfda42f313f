package io.concordat.etcd.internal.calls;

import io.concordat.api.Group;
import io.concordat.api.ServiceFront;
import io.concordat.etcd.internal.auth.MemberSeals;
import io.concordat.etcd.internal.wire.Maintenance.Member;
import io.concordat.etcd.internal.wire.Store.Rules;
import io.concordat.services.ServiceLink;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the calls need of the node around them. Each method answers with the present configuration.
 *
 * @param link reaches the store through a group
 * @param limiter null if the group cannot have one
 */
public record Backend(
        ServiceFront.Context context,
        MemberSeals seals,
        Function<Group, ServiceLink> link,
        @Nullable ServiceLink limiter,
        Supplier<Rules> rules,
        Supplier<List<Member>> members) {}
