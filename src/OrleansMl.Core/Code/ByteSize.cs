using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Code;

/// <summary>Reads and writes sizes such as <c>512MiB</c>. As in Docker, M, MB, Mi and MiB all mean 1,024 × 1,024 bytes.</summary>
public static partial class ByteSize
{
    internal const string Pattern = @"^([0-9]{1,6}(?:\.[0-9]{1,3})?) ?([KkMmGgTt])i?[Bb]?$";
    private const string Units = "KMGT";

    /// <summary>Returns the number of bytes, or null if the text is not a positive size.</summary>
    public static long? Parse(string text)
    {
        if (Size().Match(text) is not { Success: true } match)
            return null;

        var power = Units.IndexOf(match.Groups[2].Value, StringComparison.OrdinalIgnoreCase) + 1;
        var count = double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
        return count > 0 ? (long)(count * Math.Pow(1024, power)) : null;
    }

    /// <summary>Writes a size in the largest unit that fits.</summary>
    public static string Format(long bytes)
    {
        var power = Math.Clamp((int)(long.Log2(Math.Max(1, bytes)) / 10), 1, Units.Length);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{bytes / Math.Pow(1024, power):0.#} {Units[power - 1]}iB"
        );
    }

    [GeneratedRegex(Pattern)]
    private static partial Regex Size();
}
