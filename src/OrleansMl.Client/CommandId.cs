using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansMl.Client;

/// <summary>
/// Generates IDs that sort by creation time (ULIDs). Each ID has 26 lowercase characters in Crockford's base 32. An ID consists of a 48-bit
/// timestamp in milliseconds, followed by 80 random bits. The IDs are valid as run names and command IDs.
/// </summary>
public static class CommandId
{
    private const string Alphabet = "0123456789abcdefghjkmnpqrstvwxyz";

    /// <summary>Generates an ID.</summary>
    /// <param name="timeProvider">The clock.</param>
    public static string New(TimeProvider timeProvider)
    {
        ArgumentNullException.ThrowIfNull(timeProvider);
        Span<byte> random = stackalloc byte[10];
        // Use the system RNG, not an injected one: IDs must not collide across processes, whatever their seeds.
        RandomNumberGenerator.Fill(random);
        var milliseconds = (UInt128)(ulong)timeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        var low =
            ((UInt128)BinaryPrimitives.ReadUInt16BigEndian(random) << 64)
            | BinaryPrimitives.ReadUInt64BigEndian(random[2..]);
        var value = (milliseconds << 80) | low;
        return string.Create(26, value, static (text, bits) =>
        {
            for (var i = text.Length - 1; i >= 0; i--)
            {
                text[i] = Alphabet[(int)(bits & 31)];
                bits >>= 5;
            }
        });
    }
}
