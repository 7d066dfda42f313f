package io.concordat.pbft;

import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftCodec.SignatureChecks;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.protocol.ProtocolFactory.SignatureContext;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.TurnRule;
import java.util.List;

/** Makes PBFT available to a node under the name "pbft". Thread-safe. */
public final class PbftFactory implements ProtocolFactory {
    @Override
    public String name() {
        return "pbft";
    }

    @Override
    public Protocol start(ProtocolStart start) {
        return new PbftProtocol(start);
    }

    @Override
    public Message.Codec codec() {
        return new PbftCodec(null);
    }

    @Override
    public Message.Codec codec(SignatureContext signatureContext) {
        return new PbftCodec(new SignatureChecks(signatureContext));
    }

    @Override
    public long bodiesAfter(List<RecordOp.Put> ownMessages) {
        return PbftRecords.stable(ownMessages);
    }

    @Override
    public PromiseRules promises() {
        return new PbftPromises();
    }

    @Override
    public ProofRules proofs() {
        return new PbftProofs();
    }

    /** A learner, or a member that has lost its state, has work until it takes part. */
    @Override
    public TurnRule turnRule(Protocol.Role role) {
        return role == Protocol.Role.PRIMARY || role == Protocol.Role.BACKUP ? TurnRule.TO_IDLE : TurnRule.TO_ELECT;
    }

    @Override
    public boolean commitsOnlyWithMajority() {
        return true;
    }

    @Override
    public boolean compacts() {
        return true;
    }

    @Override
    public void check(Membership members, Settings settings, Limits limits, int revision) {
        PbftConfig.of(settings, limits, new EpochTerms(revision, 1, List.of()))
                .requireFrames(Quorums.of(members), limits);
    }

    /** Only at a checkpoint the state is proved. */
    @Override
    public int snapshotStride(Settings settings) {
        return PbftConfig.checkpointEvery(settings);
    }

    @Override
    public ReplyRule replies() {
        return ReplyRule.MATCHING;
    }
}
