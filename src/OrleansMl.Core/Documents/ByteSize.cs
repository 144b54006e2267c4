using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Documents;

/// <summary>Parses and formats sizes such as <c>500MB</c> (powers of 1,000) and <c>512MiB</c> (powers of 1,024).</summary>
public static partial class ByteSize
{
    internal const string Pattern =
        @"^([0-9]+\.?[0-9]*|\.[0-9]+) *(?:([KkMmGgTtPp])([Ii])?[Bb]?|[Bb])$";
    private const string Prefixes = "KMGTP";

    /// <summary>Returns the number of bytes, or null if the text is not a number with a unit.</summary>
    /// <param name="isAlwaysBinary">Whether <c>M</c> and <c>MB</c> mean MiB too, as in Docker's memory limits.</param>
    public static long? Parse(string text, bool isAlwaysBinary = false)
    {
        if (
            Size().Match(text)
            is not { Success: true, Groups: [_, var number, var prefix, var binary] }
        )
            return null;

        var power = prefix.Success
            ? Prefixes.IndexOf(prefix.Value, StringComparison.OrdinalIgnoreCase) + 1
            : 0;
        var bytes =
            double.Parse(number.Value, CultureInfo.InvariantCulture)
            * Math.Pow(binary.Success || isAlwaysBinary ? 1024 : 1000, power);
        return bytes < long.MaxValue ? (long)Math.Round(bytes) : null;
    }

    /// <summary>Formats a size in the largest binary unit that fits: <c>900 B</c>, <c>2 KiB</c> or <c>1.5 GiB</c>.</summary>
    public static string Format(long bytes)
    {
        var power = Math.Min((int)long.Log2(Math.Max(1, bytes)) / 10, Prefixes.Length);
        var unit = power == 0 ? "B" : $"{Prefixes[power - 1]}iB";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{bytes / Math.Pow(1024, power):0.#} {unit}"
        );
    }

    [GeneratedRegex(Pattern)]
    private static partial Regex Size();
}
