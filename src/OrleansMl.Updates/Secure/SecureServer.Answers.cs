using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureServer
{
    /// <summary>Builds the response that a device needs for a step.</summary>
    /// <param name="device">The requesting device.</param>
    /// <param name="step">Any step except the first, which needs no input.</param>
    /// <returns>The response, or null if the previous step is still open.</returns>
    /// <exception cref="SecureFailedException">The device missed an earlier step, or the round failed.</exception>
    public byte[]? AnswerFor(long device, SecureStep step)
    {
        var place = Array.IndexOf(_steps, step);
        ArgumentOutOfRangeException.ThrowIfLessThan(place, 1, nameof(step));
        if (Failure is { } failure)
            throw new SecureFailedException(failure);
        if (place > _closed.Count)
            return null;
        if (!HasMessage(_steps[place - 1], device))
            throw new SecureFailedException(
                Invariant(
                    $"Device {device} is excluded from {_group.Name} because it missed the protocol step '{_steps[place - 1]}'."
                )
            );
        var own = _roster!.IndexOf(device);
        return step switch
        {
            SecureStep.Shares => NeighboursOf(own),
            SecureStep.Update => SharesFor(own),
            SecureStep.Consistency => SecurePacket.Write(
                SecurePacket.Numbers(
                    "survivors",
                    [.. _messages[(int)SecureStep.Update].Keys.Order()]
                )
            ),
            _ => _group.Active ? Signatures() : SurvivorsFor(own),
        };
    }

    private bool HasMessage(SecureStep step, long device) =>
        _messages[(int)step].ContainsKey(device);

    private byte[] NeighboursOf(int own)
    {
        var places = _roster!.Neighbours(own);
        List<SafetensorsTensor> tensors =
        [
            SecurePacket.Numbers("threshold", [_roster.Limits.Threshold]),
            SecurePacket.Numbers("devices", [.. places.Select(place => _roster.Devices[place])]),
            SecurePacket.Rows(
                "keys",
                SecureRoster.KeyBytes,
                Join(places, SecureRoster.KeyBytes, _roster.Keys)
            ),
        ];
        if (_group.Active)
            tensors.Add(Proofs(SecureStep.Keys, [.. places.Select(p => _roster.Devices[p])]));
        return SecurePacket.Write(tensors);
    }

    /// <summary>Lists the neighbors that sent shares, with their ciphertexts for this device.</summary>
    private byte[] SharesFor(int own)
    {
        var places = _roster!
            .Neighbours(own)
            .Where(place => HasMessage(SecureStep.Shares, _roster.Devices[place]))
            .ToArray();
        const int width = SealedShares.NonceBytes + SealedShares.Bytes;
        var rows = Join(places, width, place =>
        {
            var packet = _messages[(int)SecureStep.Shares][_roster.Devices[place]].Packet!;
            var shares = packet.Rows("shares", _roster.Limits.Degree, SealedShares.Bytes);
            var begin = _roster.Holder(own, place) * SealedShares.Bytes;
            return (byte[])
                [
                    .. packet.Rows("nonce", 1, SealedShares.NonceBytes).Span,
                    .. shares.Span.Slice(begin, SealedShares.Bytes),
                ];
        });
        return SecurePacket.Write(
            SecurePacket.Numbers("devices", [.. places.Select(place => _roster.Devices[place])]),
            SecurePacket.Rows("shares", width, rows)
        );
    }

    /// <summary>Partitions the neighbors that masked with this device into survivors and dropouts.</summary>
    private byte[] SurvivorsFor(int own)
    {
        var masked = _roster!
            .Neighbours(own)
            .Select(place => _roster.Devices[place])
            .Where(device => HasMessage(SecureStep.Shares, device))
            .ToLookup(device => HasMessage(SecureStep.Update, device));
        return SecurePacket.Write(
            SecurePacket.Numbers("survivors", [.. masked[true]]),
            SecurePacket.Numbers("gone", [.. masked[false]])
        );
    }

    private byte[] Signatures()
    {
        long[] signers = [.. _messages[(int)SecureStep.Consistency].Keys.Order()];
        return SecurePacket.Write(
            SecurePacket.Numbers("signers", signers),
            Proofs(SecureStep.Consistency, signers)
        );
    }

    private SafetensorsTensor Proofs(SecureStep step, long[] devices) =>
        SecurePacket.Rows(
            "proofs",
            _group.ProofBytes,
            Join(devices, _group.ProofBytes, device =>
                _messages[(int)step][device].Packet!.Rows("proof", 1, _group.ProofBytes)
            )
        );

    private static byte[] Join<T>(
        IReadOnlyCollection<T> items,
        int width,
        Func<T, ReadOnlyMemory<byte>> row
    )
    {
        var rows = new byte[items.Count * width];
        var next = 0;
        foreach (var item in items)
        {
            row(item).CopyTo(rows.AsMemory(next));
            next += width;
        }
        return rows;
    }
}
