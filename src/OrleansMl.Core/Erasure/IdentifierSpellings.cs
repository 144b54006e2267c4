using System.Text;
using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Erasure;

/// <summary>
/// The ways to write one identifier. Only hashes of an erased value are stored, so its spellings are listed when it is erased, and a cell
/// is reduced to one of them when it is searched.
/// </summary>
internal static class IdentifierSpellings
{
    private static readonly char[] Delimiters = [.. " \t\r\n<>()[]{},;:\""];

    /// <summary>Returns the spelling that <see cref="Of"/> lists for every other spelling of the value.</summary>
    public static string Canonical(string value)
    {
        var plain = ValueText.Normalize(value);
        return IdentifierText.PhoneDigits(plain)
            ?? IdentifierText.Integer(plain, decimalMark: null)
            ?? (Guid.TryParse(plain, out var id) ? $"{id:D}" : plain);
    }

    /// <summary>Returns the spellings that cells and texts may hold.</summary>
    public static IEnumerable<string> Of(string value)
    {
        var plain = IdentifierText.Plain(value);
        var canonical = Canonical(value);
        List<string> spellings = [value, plain, Accents.Split(plain), canonical];
        if (IsInteger(canonical))
            spellings.Add($"{canonical}.0");
        else if (Guid.TryParseExact(canonical, "D", out var id))
            spellings.AddRange([
                canonical.ToUpperInvariant(),
                $"{id:N}",
                $"{id:N}".ToUpperInvariant(),
            ]);
        return spellings.Distinct(StringComparer.Ordinal);
    }

    /// <summary>Returns a value as URLs hold it.</summary>
    public static string[] InUrls(string value) =>
        [
            Uri.EscapeDataString(IdentifierText.Plain(value)),
            value.Replace("@", "%40", StringComparison.Ordinal),
        ];

    /// <summary>Returns the other spellings of an integer, which have pseudonyms of their own in datasets that hash values as written.</summary>
    public static IEnumerable<string> Formatted(string integer)
    {
        if (!IsInteger(integer))
            return [];

        var groups = string.Join(
            ',',
            integer
                .Reverse()
                .Chunk(3)
                .Select(group => string.Concat(Enumerable.Reverse(group)))
                .Reverse()
        );
        string[] grouped = [.. ",. '".Select(separator => groups.Replace(',', separator))];
        return
        [
            $"+{integer}",
            $"{integer}.00",
            $"{integer},0",
            $"{integer},00",
            // 68.000 may be the ID 68.
            .. grouped.Where(text => text is not [.., '.', '0', '0', '0'] || text.Count('.') > 1),
        ];
    }

    /// <summary>Returns the addresses in a cell such as <c>Support &lt;help@example.com&gt;</c>.</summary>
    public static IEnumerable<string> Addresses(string cell) =>
        cell.Contains('@', StringComparison.Ordinal) && cell.AsSpan().ContainsAny(Delimiters)
            ? cell.Split(Delimiters)
                .Where(word => word.Contains('@', StringComparison.Ordinal))
                .Select(word => word.Trim('\'', '.'))
            : [];

    /// <summary>Returns whether some bytes may be an email address, plain or URL-encoded.</summary>
    public static bool IsAddress(ReadOnlySpan<byte> value) =>
        value.Contains((byte)'@') || value.IndexOf("%40"u8) >= 0;

    /// <summary>Returns whether a value has a local part and a domain, so that it names one person in any column.</summary>
    public static bool IsEmail(ReadOnlySpan<byte> value) =>
        Math.Max(value.IndexOf((byte)'@'), value.IndexOf("%40"u8)) is > 0 and var at
        && value[at..].Contains((byte)'.');

    /// <summary>Decodes an email address, composes its accents and folds its case.</summary>
    public static byte[] FoldAddress(ReadOnlySpan<byte> address)
    {
        var text = Encoding.UTF8.GetString(address);
        if (!address.Contains((byte)'@'))
            text = Uri.UnescapeDataString(text);
        return Encoding.UTF8.GetBytes(PlainText.Of(text).ToUpperInvariant().ToLowerInvariant());
    }

    private static bool IsInteger(string text) =>
        text is [not '0', ..] && !text.AsSpan().ContainsAnyExceptInRange('0', '9');
}
