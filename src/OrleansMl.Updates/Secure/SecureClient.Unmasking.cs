using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureClient
{
    /// <summary>
    /// Builds the final message: a self-mask share for each surviving neighbor, and a mask key share for each dropped one. Never reveals both
    /// for one device, since either secret alone hides its update.
    /// </summary>
    /// <param name="answer">The server's response, listing surviving and dropped neighbors.</param>
    /// <exception cref="SecureFailedException">Too few devices remain, the server lists one twice, or too few signatures are valid. No shares are revealed.</exception>
    /// <exception cref="InvalidDataException">The response is invalid for this step.</exception>
    public byte[] Unmask(ReadOnlyMemory<byte> answer)
    {
        var packet = Take(SecureStep.Unmask, answer);
        var neighbours = Neighbours.Read(Earlier(SecureStep.Shares));
        var received = Earlier(SecureStep.Update);
        var known = received.Devices("devices");
        var (survivors, gone) = _group.Active
            ? Agreed(packet, neighbours.Threshold, known)
            : (packet.Devices("survivors"), packet.Devices("gone"));
        if (
            survivors.Length < neighbours.Threshold
            || survivors.Intersect(gone).Any()
            || survivors.Concat(gone).Any(device => Array.BinarySearch(known, device) < 0)
        )
            throw new SecureFailedException(
                Invariant(
                    $"This device will not reveal its secret shares, because the server's list of neighbours in {_group.Name} is invalid. The list has {survivors.Length} active neighbours and {gone.Length} that dropped out. The list must have at least {neighbours.Threshold} active neighbours. It must not name an unknown device, or mark the same device as both active and dropped out."
                )
            );
        const int width = SealedShares.NonceBytes + SealedShares.Bytes;
        var rows = received.Rows("shares", known.Length, width).Span;
        var devices = new List<long>(known.Length);
        var shares = new List<byte>(known.Length * ShamirShares.Bytes);
        Span<byte> open = stackalloc byte[SealedShares.OpenBytes];
        for (var i = 0; i < known.Length; i++)
        {
            var device = known[i];
            var survived = Array.BinarySearch(survivors, device) >= 0;
            if (!survived && Array.BinarySearch(gone, device) < 0)
                continue;
            var row = rows.Slice(i * width, width);
            var key = SealKey(neighbours.SealKey(neighbours.IndexOf(device)), device, _device);
            // Skip a share that fails to decrypt. The other holders' shares suffice.
            if (
                !SealedShares.TryOpen(
                    key,
                    row[..SealedShares.NonceBytes],
                    row[SealedShares.NonceBytes..],
                    open
                )
            )
                continue;
            devices.Add(device);
            shares.AddRange(survived ? open[..ShamirShares.Bytes] : open[ShamirShares.Bytes..]);
        }
        _responses[(int)SecureStep.Unmask] = answer.ToArray();
        return SecurePacket.Write(
            SecurePacket.Numbers("devices", [.. devices]),
            SecurePacket.Rows("shares", ShamirShares.Bytes, shares.ToArray())
        );
    }

    /// <summary>
    /// In active mode, returns the set that this device signed, once a threshold of others signed it too. Two different sets cannot both reach
    /// the threshold, so the server cannot get one kind of share from some devices and the other kind from the rest.
    /// </summary>
    private (long[] Survivors, long[] Gone) Agreed(SecurePacket packet, int threshold, long[] known)
    {
        var survivors = Earlier(SecureStep.Consistency).Devices("survivors");
        var statement = SecureStatements.Survivors(_context, survivors);
        var signers = packet.Devices("signers");
        var proofs = packet.Rows("proofs", signers.Length, _group.ProofBytes);
        var right = 0;
        for (var i = 0; i < signers.Length; i++)
            if (
                signers[i] != _device
                && Array.BinarySearch(survivors, signers[i]) >= 0
                && _identity!.Verify(
                    signers[i],
                    statement,
                    proofs.Span.Slice(i * _group.ProofBytes, _group.ProofBytes)
                )
            )
                right++;
        if (right < threshold)
            throw new SecureFailedException(
                Invariant(
                    $"This device will not reveal its secret shares, because too few other devices confirmed the list of participants in {_group.Name}. Expected at least {threshold} valid signatures, got {right}."
                )
            );
        return (
            [.. survivors.Where(device => device != _device)],
            [.. known.Where(device => Array.BinarySearch(survivors, device) < 0)]
        );
    }

    private byte[] SealKey(ReadOnlySpan<byte> publicKey, long from, long to)
    {
        // Cache the key agreement, which dominates the cost and serves both directions.
        var other = from == _device ? to : from;
        if (!_agreed.TryGetValue(other, out var agreed))
        {
            agreed = _sealKey.Agree(publicKey);
            _agreed[other] = agreed;
        }
        return SecureSecrets.Derive(agreed, "sealed shares", _context, from, to);
    }

    private void Check(Neighbours neighbours, SecurePacket packet)
    {
        var count = neighbours.Devices.Length;
        var min = _group.Active ? _group.Limits(count + 1).Threshold : 1;
        if (
            count < SecureGroup.Least - 1
            || neighbours.Threshold < min
            || neighbours.Threshold > count
            || Array.BinarySearch(neighbours.Devices, _device) >= 0
        )
            throw new SecureFailedException(
                Invariant(
                    $"The server sent invalid secure aggregation settings for {_group.Name}: {count} neighbours and a threshold of {neighbours.Threshold}. A device needs at least {SecureGroup.Least - 1} neighbours. The threshold must be between {min} and the number of neighbours."
                )
            );
        if (!_group.Active)
            return;
        var proofs = packet.Rows("proofs", count, _group.ProofBytes).Span;
        for (var i = 0; i < count; i++)
            if (
                !_identity!.Verify(
                    neighbours.Devices[i],
                    SecureStatements.Keys(_context, neighbours.Keys(i)),
                    proofs.Slice(i * _group.ProofBytes, _group.ProofBytes)
                )
            )
                throw new SecureFailedException(
                    Invariant(
                        $"The keys of device {neighbours.Devices[i]} in {_group.Name} are not signed by that device."
                    )
                );
    }

    /// <summary>The server's response for the second step.</summary>
    private sealed record Neighbours(int Threshold, long[] Devices, ReadOnlyMemory<byte> Rows)
    {
        public static Neighbours Read(SecurePacket packet)
        {
            var devices = packet.Devices("devices");
            return packet.Numbers("threshold") is [> 0 and <= ShamirShares.MostHolders and var t]
                ? new((int)t, devices, packet.Rows("keys", devices.Length, SecureRoster.KeyBytes))
                : throw new InvalidDataException("'threshold' must be a single number above 0.");
        }

        public ReadOnlySpan<byte> Keys(int place) =>
            Rows.Span.Slice(place * SecureRoster.KeyBytes, SecureRoster.KeyBytes);

        public ReadOnlySpan<byte> SealKey(int place) => Keys(place)[..SecureSecrets.Bytes];

        public ReadOnlySpan<byte> MaskKey(int place) =>
            Keys(place).Slice(SecureSecrets.Bytes, SecureSecrets.Bytes);

        /// <summary>Returns a device's index among the neighbors.</summary>
        /// <exception cref="InvalidDataException">The device is not a neighbor.</exception>
        public int IndexOf(long device) =>
            Array.BinarySearch(Devices, device) is >= 0 and var place
                ? place
                : throw new InvalidDataException(
                    Invariant(
                        $"Device {device} is not a neighbour of this device in secure aggregation."
                    )
                );
    }
}
