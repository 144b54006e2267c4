using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Search;

/// <summary>Serving constraints that a model must meet.</summary>
/// <param name="Milliseconds">The maximum p99 latency of a single-row call, or null for no limit.</param>
/// <param name="Bytes">The maximum model file size, or null for no limit.</param>
public sealed record SearchConstraints(double? Milliseconds, double? Bytes)
{
    /// <summary>Whether any constraint is set.</summary>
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
            if (text.StartsWith("latency", StringComparison.Ordinal))
                milliseconds = double.Parse(value[..^"ms".Length], CultureInfo.InvariantCulture);
            else
                bytes = ByteSize.Parse(value)
                    ?? throw new InvalidInputException(
                        $"constraints: expected a size such as 10MB, got '{value}'."
                    );
        }
        return new SearchConstraints(milliseconds, bytes);
    }

    /// <summary>Describes a trial's constraint violation, or returns null if there is none.</summary>
    public string? FindViolation(TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        if (result.LatencyMilliseconds > Milliseconds)
            return $"prediction latency is {result.LatencyMilliseconds:0.###} ms, above the limit of {Milliseconds:0.###} ms";
        return result.Bytes > Bytes
            ? $"model size is {result.Bytes / 1e6:0.##} MB, above the limit of {Bytes / 1e6:0.##} MB"
            : null;
    }
}
