using System.Globalization;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Work;

/// <summary>Formats progress for display.</summary>
public static class ProgressText
{
    /// <summary>The unit of a task's progress while it embeds or loads the rows for its first model.</summary>
    public const string PreparedRows = "rows prepared";

    /// <summary><c>1.5 MiB of 6 MiB (25%), 1,200 rows</c>.</summary>
    public static string Of(WorkProgress progress)
    {
        ArgumentNullException.ThrowIfNull(progress);
        var isSize = progress.Unit == "bytes";
        var unit = isSize || progress.Unit.Length == 0 ? "" : $" {progress.Unit}";
        var done = progress.Total is { } all
            ? $"{Amount(progress.Done)} of {Amount(all)}{unit}{Share(progress.Done, all)}"
            : $"{Amount(progress.Done)}{unit}";
        var text = string.Join(
            ", ",
            progress.Counts.Select(count => $"{Count(count.Value)} {count.Key}").Prepend(done)
        );
        return progress.SecondsLeft is { } left ? $"{text}, {TimeLeft(left)}" : text;

        string Amount(long amount) => isSize ? ByteSize.Format(amount) : Count(amount);
    }

    /// <summary><c>about 3 min left</c>.</summary>
    public static string TimeLeft(double seconds) =>
        TimeSpan.FromSeconds(seconds) switch
        {
            { TotalMinutes: < 2 } => $"about {Count((long)Math.Ceiling(seconds))} s left",
            { TotalHours: < 2 } left =>
                $"about {Count((long)Math.Round(left.TotalMinutes))} min left",
            var left => $"about {Count((long)Math.Round(left.TotalHours))} h left",
        };

    /// <summary>Returns a running job's time left; null if it is unknown.</summary>
    public static string? TimeLeft(InferenceJobSnapshot job) =>
        job is { Phase: InferenceJobPhase.Running, RowsPerSecond: > 0 }
        && job.RowsDone < job.Spec.Rows
            ? TimeLeft((job.Spec.Rows - job.RowsDone) / job.RowsPerSecond)
            : null;

    private static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    // Round down, so that 100% means complete.
    private static string Share(long done, long all) =>
        all > 0 ? $" ({(long)(100.0 * done / all)}%)" : "";
}
