using System.Runtime.InteropServices;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureServer
{
    /// <summary>
    /// What takes the masks out of the sum of all updates that came: the survivors' self masks, and the masks between them and those who
    /// sealed shares but sent no update. Costs an agreement for each such pair: not for a grain's thread with hundreds of devices.
    /// </summary>
    /// <exception cref="SecureFailedException">Too few shares came, or false ones: the sum stays masked.</exception>
    /// <exception cref="InvalidOperationException">The last step is open.</exception>
    public UnmaskPlan Unmask()
    {
        if (Failure is { } failure)
            throw new SecureFailedException(failure);
        if (Open is { } open)
            throw new InvalidOperationException(
                $"The sum of the updates cannot be unmasked yet: the '{open}' step of secure aggregation is still open."
            );
        var shares = Shares();
        var masks = new List<MaskKey>();
        var survivors = new List<long>();
        for (var place = 0; place < shares.Length; place++)
        {
            var device = _roster!.Devices[place];
            if (shares[place] is not { } held)
                continue;
            if (Took(SecureStep.Update, device))
            {
                survivors.Add(device);
                var commitment = _roster.Commitment(place);
                var self = Recover(
                    device,
                    held,
                    secret =>
                        SecureSecrets
                            .Commit(secret, _context)
                            .AsSpan()
                            .SequenceEqual(commitment.Span)
                );
                masks.Add(new(SecureSecrets.SelfMask(self, _context), Subtract: true));
            }
            else
                AddPairs(masks, place, held);
        }
        return new UnmaskPlan(survivors, masks);
    }

    private void AddPairs(List<MaskKey> masks, int gone, HeldShares held)
    {
        var device = _roster!.Devices[gone];
        var advertised = _roster.MaskKey(gone);
        IAgreementKey? key = null;
        try
        {
            Recover(
                device,
                held,
                secret =>
                {
                    key?.Dispose();
                    key = _agreement.Open(secret);
                    return key.PublicKey.Span.SequenceEqual(advertised.Span);
                }
            );
            foreach (var place in _roster.Neighbours(gone))
            {
                var neighbour = _roster.Devices[place];
                if (!Took(SecureStep.Update, neighbour))
                    continue;
                var agreed = key!.Agree(_roster.MaskKey(place).Span);
                // The neighbour added the mask when its number is the lower one.
                masks.Add(
                    new(
                        SecureSecrets.PairMask(agreed, _context, neighbour, device),
                        Subtract: neighbour < device
                    )
                );
            }
        }
        finally
        {
            key?.Dispose();
        }
    }

    /// <summary>
    /// Joins shares until the secret is the one that the device stood for at first. One device that sent a false share can't stop the round
    /// while others are left over: each try takes another stretch of the holders.
    /// </summary>
    private byte[] Recover(long device, HeldShares held, Func<byte[], bool> isRight)
    {
        const int mostTries = 64;
        var threshold = _roster!.Limits.Threshold;
        var count = held.Holders.Count;
        var secret = new byte[ShamirShares.Bytes];
        var holders = new int[threshold];
        var shares = new byte[threshold * ShamirShares.Bytes];
        var tries = count == threshold ? 1 : Math.Min(count, mostTries);
        for (var first = 0; first < tries; first++)
        {
            for (var i = 0; i < threshold; i++)
            {
                var from = (first + i) % count;
                holders[i] = held.Holders[from];
                held.Shares[from].CopyTo(shares.AsMemory(i * ShamirShares.Bytes));
            }
            ShamirShares.Join(holders, shares, secret);
            if (isRight(secret))
                return secret;
        }
        throw new SecureFailedException(
            $"Secure aggregation cannot unmask the sum of the updates in {_group.Name}. The server received shares of device {device}'s secret from {count} neighbours, but some of the shares are invalid."
        );
    }

    /// <summary>By place in the roster; null for those that sealed none and so masked with nobody.</summary>
    private HeldShares?[] Shares()
    {
        var shares = new HeldShares?[_roster!.Devices.Length];
        foreach (var device in _messages[(int)SecureStep.Shares].Keys)
            shares[_roster.PlaceOf(device)] = new([], []);
        // By device, so that a restored server joins the same shares.
        foreach (var (sender, message) in _messages[(int)SecureStep.Unmask].OrderBy(m => m.Key))
        {
            var own = _roster.PlaceOf(sender);
            var devices = message.Packet!.Devices("devices");
            var rows = message.Packet.Rows("shares", devices.Length, ShamirShares.Bytes);
            for (var i = 0; i < devices.Length; i++)
            {
                var place = _roster.PlaceOf(devices[i]);
                var held = shares[place]!;
                held.Holders.Add(_roster.Holder(own, place));
                held.Shares.Add(rows.Slice(i * ShamirShares.Bytes, ShamirShares.Bytes));
            }
        }
        return shares;
    }

    /// <summary>Whose shares are too few; null: nobody's.</summary>
    private string? Shortage()
    {
        var counts = new Dictionary<long, int>();
        foreach (var message in _messages[(int)SecureStep.Unmask].Values)
        foreach (var device in message.Packet!.Devices("devices"))
            CollectionsMarshal.GetValueRefOrAddDefault(counts, device, out _)++;
        var threshold = _roster!.Limits.Threshold;
        foreach (var device in _messages[(int)SecureStep.Shares].Keys.Order())
            if (counts.GetValueOrDefault(device) < threshold)
                return $"{_group.Name}: only {counts.GetValueOrDefault(device)} of device {device}'s neighbours sent their secret shares, but {threshold} are required. The sum cannot be unmasked.";
        return null;
    }

    private sealed record HeldShares(List<int> Holders, List<ReadOnlyMemory<byte>> Shares);
}
