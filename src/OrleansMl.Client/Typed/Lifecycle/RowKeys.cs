using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Puts a hash of an entity's key at the start of its JSON object, in a property of fixed length that decides the row's split.</summary>
internal static class RowKeys
{
    /// <summary>The hash is written in consonants, so that no import reads it as a number or as personal data.</summary>
    private const string Alphabet = "bcdfghjklmnpqrst";

    private const int Letters = 16;

    private static readonly byte[] Start = Encoding.UTF8.GetBytes(
        $"{{\"{SplitPolicy.TransientKey}\":\""
    );

    /// <summary>The length of the property with the brace before it and the comma after it.</summary>
    private static int Length => Start.Length + Letters + End.Length;

    private static ReadOnlySpan<byte> End => "\","u8;

    public static byte[] Add(ReadOnlySpan<byte> row, ReadOnlySpan<byte> key)
    {
        var letters = SHA256
            .HashData(key)
            .Take(Letters)
            .Select(bits => (byte)Alphabet[bits % Alphabet.Length]);
        return [.. Start, .. letters, .. End, .. row[1..]];
    }

    /// <summary>Returns the hash of a row's key; null if it has none.</summary>
    public static string? Find(ReadOnlySpan<byte> row) =>
        row.StartsWith(Start) ? Encoding.UTF8.GetString(row.Slice(Start.Length, Letters)) : null;

    public static byte[] Remove(ReadOnlySpan<byte> row) => [row[0], .. row[Length..]];
}
