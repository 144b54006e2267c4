using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureServer
{
    private void Check(SecureStep step, long device, SecurePacket packet)
    {
        switch (step)
        {
            case SecureStep.Keys:
                var keys = packet.Rows("keys", 1, SecureRoster.KeyBytes).Span;
                _probe.Agree(keys[..SecureSecrets.Bytes]);
                _probe.Agree(keys.Slice(SecureSecrets.Bytes, SecureSecrets.Bytes));
                CheckProof(device, packet, SecureStatements.Keys(_context, keys));
                break;
            case SecureStep.Shares:
                packet.Rows("nonce", 1, SealedShares.NonceBytes);
                packet.Rows("shares", _roster!.Limits.Degree, SealedShares.Bytes);
                break;
            case SecureStep.Consistency:
                long[] survivors = [.. _messages[(int)SecureStep.Update].Keys.Order()];
                CheckProof(device, packet, SecureStatements.Survivors(_context, survivors));
                break;
            case SecureStep.Unmask:
                var devices = packet.Devices("devices");
                packet.Rows("shares", devices.Length, ShamirShares.Bytes);
                var own = _roster!.IndexOf(device);
                foreach (var of in devices)
                {
                    var place = _roster.IndexOf(of);
                    if (
                        place < 0
                        || _roster.Holder(own, place) < 0
                        || !HasMessage(SecureStep.Shares, of)
                    )
                        throw new InvalidDataException(
                            Invariant(
                                $"Device {device} claims to hold a secret share from device {of}, but it never received one."
                            )
                        );
                }
                break;
        }
    }

    private void CheckProof(long device, SecurePacket packet, byte[] statement)
    {
        if (!_group.Active)
            return;
        var proof = packet.Rows("proof", 1, _group.ProofBytes);
        if (_proofs?.Verify(device, statement, proof.Span) == false)
            throw new InvalidDataException(Invariant($"Device {device}'s signature is invalid."));
    }
}
