using System.Runtime.Intrinsics;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Splits a 32-byte secret into 32-byte shares, any <c>threshold</c> of which reconstruct it, while fewer reveal nothing (Shamir 1979). The
/// secret is sixteen elements of <see cref="BinaryField16"/>, each with its own polynomial. Holder i (zero-based) gets their values at i + 1.
/// </summary>
public static class ShamirShares
{
    /// <summary>Bytes of a secret, and of a share.</summary>
    public const int Bytes = 32;

    /// <summary>The maximum number of holders that the field supports.</summary>
    public const int MostHolders = BinaryField16.Order;

    /// <summary>Returns the number of random bytes that a split needs.</summary>
    public static int CoefficientBytes(int threshold) => (threshold - 1) * Bytes;

    /// <summary>Splits a secret into shares.</summary>
    /// <param name="secret">The 32-byte secret.</param>
    /// <param name="threshold">The number of shares needed for reconstruction: 1 to the number of holders.</param>
    /// <param name="coefficients"><see cref="CoefficientBytes"/> of uniform random bytes, used for this secret alone.</param>
    /// <param name="shares">Receives 32 bytes per holder, in holder order.</param>
    public static void Split(
        ReadOnlySpan<byte> secret,
        int threshold,
        ReadOnlySpan<byte> coefficients,
        Span<byte> shares
    )
    {
        var holders = shares.Length / Bytes;
        ArgumentOutOfRangeException.ThrowIfNotEqual(secret.Length, Bytes, nameof(secret));
        ArgumentOutOfRangeException.ThrowIfNotEqual(shares.Length, holders * Bytes, nameof(shares));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(holders, MostHolders, nameof(shares));
        ArgumentOutOfRangeException.ThrowIfLessThan(threshold, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(threshold, holders);
        ArgumentOutOfRangeException.ThrowIfNotEqual(
            coefficients.Length,
            CoefficientBytes(threshold),
            nameof(coefficients)
        );
        for (var holder = 0; holder < holders; holder++)
        {
            var value = Vector256<ushort>.Zero;
            for (var i = threshold - 2; i >= 0; i--)
                value = BinaryField16.Multiply(
                    value ^ Load(coefficients[(i * Bytes)..]),
                    (ushort)(holder + 1)
                );
            (value ^ Load(secret)).AsByte().CopyTo(shares[(holder * Bytes)..]);
        }
    }

    /// <summary>Reconstructs a secret from shares.</summary>
    /// <param name="holders">The distinct, zero-based holder indexes, at least as many as the threshold. Extra shares do not change the result.</param>
    /// <param name="shares">32 bytes per holder, in the same order.</param>
    /// <param name="secret">Receives the 32-byte secret. Too few or forged shares yield garbage, so the caller must verify it.</param>
    public static void Join(ReadOnlySpan<int> holders, ReadOnlySpan<byte> shares, Span<byte> secret)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(
            shares.Length,
            holders.Length * Bytes,
            nameof(shares)
        );
        ArgumentOutOfRangeException.ThrowIfNotEqual(secret.Length, Bytes, nameof(secret));
        // Lagrange coefficients at 0: the product of x_j / (x_j − x_i) over the other holders. All values are public, so log tables are safe.
        long all = 0;
        foreach (var holder in holders)
            all += BinaryField16.LogarithmOf(holder + 1);
        var sum = Vector256<ushort>.Zero;
        for (var i = 0; i < holders.Length; i++)
        {
            var place = holders[i] + 1;
            long exponent = all - BinaryField16.LogarithmOf(place);
            for (var j = 0; j < holders.Length; j++)
            {
                if (j == i)
                    continue;
                var distance = place ^ (holders[j] + 1);
                if (distance == 0)
                    throw new ArgumentException(
                        Invariant($"Secret share holder {holders[i]} is listed twice."),
                        nameof(holders)
                    );
                exponent -= BinaryField16.LogarithmOf(distance);
            }
            sum ^= BinaryField16.Multiply(
                Load(shares[(i * Bytes)..]),
                BinaryField16.Power(exponent)
            );
        }
        sum.AsByte().CopyTo(secret);
    }

    private static Vector256<ushort> Load(ReadOnlySpan<byte> bytes) =>
        Vector256.Create(bytes[..Bytes]).AsUInt16();
}
