using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>The steps in which a range is stored. Steps are numbered from the Unix epoch.</summary>
/// <param name="Range">The range.</param>
/// <param name="StepSeconds">The length of a step.</param>
/// <param name="Steps">The number of steps that are kept, including the incomplete one.</param>
public sealed record HistoryResolution(HistoryRange Range, int StepSeconds, int Steps)
{
    /// <summary>The resolutions, in the order of <see cref="HistoryRange"/>.</summary>
    public static IReadOnlyList<HistoryResolution> All { get; } =
    [
        new(HistoryRange.Hour, 60, 60 + 1),
        new(HistoryRange.Day, 5 * 60, (24 * 12) + 1),
        new(HistoryRange.Month, 2 * 60 * 60, (31 * 12) + 1),
    ];

    /// <summary>Returns the resolution of a range.</summary>
    public static HistoryResolution Of(HistoryRange range) => All[(int)range];

    /// <summary>Returns the step that contains a time.</summary>
    public long StepOf(DateTimeOffset at) => at.ToUnixTimeSeconds() / StepSeconds;

    /// <summary>Returns the oldest step that is kept at a time.</summary>
    public long FirstStep(DateTimeOffset now) => StepOf(now) - Steps + 1;

    /// <summary>Returns the start of a step.</summary>
    public DateTimeOffset StartOf(long step) =>
        DateTimeOffset.FromUnixTimeSeconds(step * StepSeconds);
}
