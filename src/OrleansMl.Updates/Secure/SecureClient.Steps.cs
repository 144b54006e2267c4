using System.Runtime.InteropServices;
using System.Security.Cryptography;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

public sealed partial class SecureClient
{
    /// <summary>Builds the second step's message: shares of both secrets, encrypted for each neighbor.</summary>
    /// <param name="answer">The neighbors and their keys, from the server.</param>
    /// <exception cref="SecureFailedException">There are too few neighbors, the threshold is too low, or a signature is invalid.</exception>
    /// <exception cref="InvalidDataException">The response is invalid for this step.</exception>
    public byte[] Shares(ReadOnlyMemory<byte> answer)
    {
        var packet = Take(SecureStep.Shares, answer);
        var neighbours = Neighbours.Read(packet);
        Check(neighbours, packet);
        // Bind to the response, so that a restored client given a different one never reuses a key and nonce for other plaintext.
        var bound = SHA256.HashData([.. _context, .. SHA256.HashData(answer.Span)]);
        var nonce = SecureSecrets.Derive(_root, "nonce", bound)[..SealedShares.NonceBytes];
        var count = neighbours.Devices.Length;
        var size = ShamirShares.CoefficientBytes(neighbours.Threshold);
        var coefficients = new byte[2 * size];
        MaskStream.Add(
            [new(SecureSecrets.Derive(_root, "coefficients", bound), Subtract: false)],
            0,
            MemoryMarshal.Cast<byte, uint>(coefficients.AsSpan())
        );
        var self = new byte[count * ShamirShares.Bytes];
        var mask = new byte[count * ShamirShares.Bytes];
        ShamirShares.Split(_self, neighbours.Threshold, coefficients.AsSpan(0, size), self);
        ShamirShares.Split(_maskSecret, neighbours.Threshold, coefficients.AsSpan(size), mask);
        var rows = new byte[count * SealedShares.Bytes];
        Span<byte> open = stackalloc byte[SealedShares.OpenBytes];
        for (var i = 0; i < count; i++)
        {
            self.AsSpan(i * ShamirShares.Bytes, ShamirShares.Bytes).CopyTo(open);
            mask.AsSpan(i * ShamirShares.Bytes, ShamirShares.Bytes)
                .CopyTo(open[ShamirShares.Bytes..]);
            SealedShares.Seal(
                SealKey(neighbours.SealKey(i), _device, neighbours.Devices[i]),
                nonce,
                open,
                rows.AsSpan(i * SealedShares.Bytes, SealedShares.Bytes)
            );
        }
        _responses[(int)SecureStep.Shares] = answer.ToArray();
        return SecurePacket.Write(
            SecurePacket.Rows("nonce", nonce.Length, nonce),
            SecurePacket.Rows("shares", SealedShares.Bytes, rows)
        );
    }

    /// <summary>In active mode, signs the set of devices whose updates arrived. Only one set is ever signed.</summary>
    /// <param name="answer">The server's response, with the survivor set.</param>
    /// <exception cref="SecureFailedException">The set is too small or includes devices without keys.</exception>
    /// <exception cref="InvalidDataException">The response is invalid for this step.</exception>
    public byte[] Consistency(ReadOnlyMemory<byte> answer)
    {
        var survivors = Take(SecureStep.Consistency, answer).Devices("survivors");
        var threshold = Neighbours.Read(Earlier(SecureStep.Shares)).Threshold;
        var known = Earlier(SecureStep.Update).Devices("devices");
        if (
            survivors.Length <= threshold
            || !survivors.Contains(_device)
            || survivors.Any(device => device != _device && Array.BinarySearch(known, device) < 0)
        )
            throw new SecureFailedException(
                Invariant(
                    $"The server sent an invalid list of the devices that remain in {_group.Name}. The list has {survivors.Length} entries. It must have more than {threshold} entries, including one for this device. Every listed device must also have sent its keys."
                )
            );
        _responses[(int)SecureStep.Consistency] = answer.ToArray();
        return SecurePacket.Write(Prove(SecureStatements.Survivors(_context, survivors)));
    }
}
