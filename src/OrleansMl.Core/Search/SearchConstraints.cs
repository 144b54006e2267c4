using System.Globalization;

namespace OrleansMl.Core.Search;

/// <summary>What a model must keep to where it is served.</summary>
/// <param name="Milliseconds">The most for a call of one row, 99 times of 100; null: any.</param>
/// <param name="Bytes">The most for its file; null: any.</param>
public sealed record SearchConstraints(double? Milliseconds, double? Bytes)
{
    /// <summary>Whether there is any.</summary>
    public bool Any => Milliseconds is not null || Bytes is not null;

    /// <summary>Reads <c>latency_p99 &lt;= 1ms</c> and <c>size &lt;= 10MB</c>.</summary>
    public static SearchConstraints Of(IReadOnlyList<string> texts)
    {
        ArgumentNullException.ThrowIfNull(texts);
        double? milliseconds = null;
        double? bytes = null;
        foreach (var text in texts)
        {
            var value = text[(text.IndexOf('=', StringComparison.Ordinal) + 1)..].Trim();
            var unit = value
                .TrimStart('0', '1', '2', '3', '4', '5', '6', '7', '8', '9', '.')
                .Trim();
            var number = double.Parse(value[..^unit.Length], CultureInfo.InvariantCulture);
            if (text.StartsWith("latency", StringComparison.Ordinal))
                milliseconds = number;
            else
                bytes =
                    number
                    * (
                        unit == "kB" ? 1e3
                        : unit == "MB" ? 1e6
                        : 1e9
                    );
        }
        return new SearchConstraints(milliseconds, bytes);
    }

    /// <summary>Why a trial's model doesn't keep to them; null: it does.</summary>
    public string? Refuse(TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        if (result.LatencyMilliseconds > Milliseconds)
            return $"prediction latency is {result.LatencyMilliseconds:0.###} ms, above the limit of {Milliseconds:0.###} ms";
        return result.Bytes > Bytes
            ? $"model size is {result.Bytes / 1e6:0.##} MB, above the limit of {Bytes / 1e6:0.##} MB"
            : null;
    }
}
