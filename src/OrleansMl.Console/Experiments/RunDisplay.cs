using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking.Mirroring;

namespace OrleansMl.Console.Experiments;

/// <summary>The links and texts of tracked runs.</summary>
internal static partial class RunDisplay
{
    /// <summary>Returns the page of the training run that a tracked run is the copy of, or else the tracked run's own page.</summary>
    public static string Href(ExperimentRun run) =>
        TrainingRunOf(run) is { } id ? $"runs/{Uri.EscapeDataString(id)}" : TrackedHref(run.Id);

    public static string TrackedHref(string id) => $"experiments/runs/{Uri.EscapeDataString(id)}";

    public static string ExperimentHref(string name) =>
        $"experiments?experiment={Uri.EscapeDataString(name)}";

    /// <summary>Returns the ID of the training run that a tracked run is the copy of. Any client can set the tag, so it is verified.</summary>
    public static string? TrainingRunOf(ExperimentRun run) =>
        run.Tags.TryGetValue(MirroredRun.IdTag, out var id)
        && MirroredRunIds.OfTrainingRun(id) == run.Id
            ? id
            : null;

    public static string Name(ExperimentRun run) =>
        Name(run.Id, run.Name, run.Tags.GetValueOrDefault(MirroredRun.KindTag));

    /// <summary>Returns the name, or the ID of a run whose client has erased its name. A generated name becomes, for example, "trial-4 of 4s33zr".</summary>
    public static string Name(string id, string name, string? kind)
    {
        if (string.IsNullOrWhiteSpace(name))
            return id;
        if (kind is null || GeneratedName().Match(name) is not { Success: true } match)
            return name;

        var part = match.Groups["part"];
        var shortId = match.Groups["id"].Value;
        return part.Success ? $"{part.Value} of {shortId}" : $"{kind} {shortId}";
    }

    public static string Source(ExperimentRun run) =>
        run.Tags.GetValueOrDefault(MirroredRun.KindTag) switch
        {
            "training" => "training run",
            "search" => "search",
            "trial" => "search trial",
            _ => "logged with MLflow",
        };

    public static string Duration(ExperimentRun run) =>
        run.EndedAt >= run.StartedAt
            ? DisplayFormat.Seconds((run.EndedAt - run.StartedAt)!.Value.TotalSeconds)
            : DisplayFormat.None;

    /// <summary>Formats a metric. Typical scores get four decimals, so that they line up in a column.</summary>
    public static string Metric(double value) =>
        value.ToString(
            Math.Abs(value) switch
            {
                < 1e15 when value != 1 && double.IsInteger(value) => "0",
                >= 0.01 and < 10 => "0.0000",
                >= 10_000 and < 1e9 => "0",
                _ => "G5",
            },
            CultureInfo.InvariantCulture
        );

    // A generated ID starts with the time, so its random end tells runs apart.
    [GeneratedRegex(
        @"^(?:[^.]+\.)?0[0-9a-z]{19}(?<id>[0-9a-z]{6})(?:-(?<part>best|trial-[0-9]+))?$"
    )]
    private static partial Regex GeneratedName();
}
