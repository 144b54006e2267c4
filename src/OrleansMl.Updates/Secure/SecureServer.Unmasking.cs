using System.Runtime.InteropServices;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureServer
{
    /// <summary>
    /// Reconstructs the masks to remove from the sum: the survivors' self masks, and their pairwise masks with devices that sent shares but no
    /// update. Costs one key agreement per such pair, so keep it off grain threads for hundreds of devices.
    /// </summary>
    /// <exception cref="SecureFailedException">Too few valid shares arrived, so the sum stays masked.</exception>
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
            if (HasMessage(SecureStep.Update, device))
            {
                survivors.Add(device);
                var commitment = _roster.Commitment(place);
                var self = Recover(device, held, secret =>
                    SecureSecrets.Commit(secret, _context).AsSpan().SequenceEqual(commitment.Span)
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
            Recover(device, held, secret =>
            {
                key?.Dispose();
                key = _agreement.Open(secret);
                return key.PublicKey.Span.SequenceEqual(advertised.Span);
            });
            foreach (var place in _roster.Neighbours(gone))
            {
                var neighbour = _roster.Devices[place];
                if (!HasMessage(SecureStep.Update, neighbour))
                    continue;
                var agreed = key!.Agree(_roster.MaskKey(place).Span);
                // The neighbor added the mask when its number is the lower one.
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
    /// Combines shares until the secret matches the device's commitment. Each attempt uses a different range of holders, so one forged share
    /// cannot fail the round while spare shares exist.
    /// </summary>
    private byte[] Recover(long device, HeldShares held, Func<byte[], bool> isRight)
    {
        const int maxAttempts = 64;
        var threshold = _roster!.Limits.Threshold;
        var count = held.Holders.Count;
        var secret = new byte[ShamirShares.Bytes];
        var holders = new int[threshold];
        var shares = new byte[threshold * ShamirShares.Bytes];
        var tries = count == threshold ? 1 : Math.Min(count, maxAttempts);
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
            Invariant(
                $"Secure aggregation cannot unmask the sum of the updates in {_group.Name}. The server received shares of device {device}'s secret from {count} neighbours, but some of the shares are invalid."
            )
        );
    }

    /// <summary>Collects shares by roster index. Null for devices that sent no shares and so have no pairwise masks.</summary>
    private HeldShares?[] Shares()
    {
        var shares = new HeldShares?[_roster!.Devices.Length];
        foreach (var device in _messages[(int)SecureStep.Shares].Keys)
            shares[_roster.IndexOf(device)] = new([], []);
        // Order by device, so that a restored server combines the same shares.
        foreach (var (sender, message) in _messages[(int)SecureStep.Unmask].OrderBy(m => m.Key))
        {
            var own = _roster.IndexOf(sender);
            var devices = message.Packet!.Devices("devices");
            var rows = message.Packet.Rows("shares", devices.Length, ShamirShares.Bytes);
            for (var i = 0; i < devices.Length; i++)
            {
                var place = _roster.IndexOf(devices[i]);
                var held = shares[place]!;
                held.Holders.Add(_roster.Holder(own, place));
                held.Shares.Add(rows.Slice(i * ShamirShares.Bytes, ShamirShares.Bytes));
            }
        }
        return shares;
    }

    /// <summary>Describes which device has too few shares, or returns null.</summary>
    private string? Shortage()
    {
        var counts = new Dictionary<long, int>();
        foreach (var message in _messages[(int)SecureStep.Unmask].Values)
        foreach (var device in message.Packet!.Devices("devices"))
            CollectionsMarshal.GetValueRefOrAddDefault(counts, device, out _)++;
        var threshold = _roster!.Limits.Threshold;
        foreach (var device in _messages[(int)SecureStep.Shares].Keys.Order())
            if (counts.GetValueOrDefault(device) < threshold)
                return Invariant(
                    $"{_group.Name}: only {counts.GetValueOrDefault(device)} of device {device}'s neighbours sent their secret shares, but {threshold} are required. The sum cannot be unmasked."
                );
        return null;
    }

    private sealed record HeldShares(List<int> Holders, List<ReadOnlyMemory<byte>> Shares);
}
