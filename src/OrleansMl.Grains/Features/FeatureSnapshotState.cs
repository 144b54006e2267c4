using OrleansMl.Contracts.Trust;
using OrleansMl.Services.Features;

namespace OrleansMl.Grains.Features;

/// <summary>The persistent state of the feature snapshot grain.</summary>
[GenerateSerializer]
[Alias("oml.FeatureSnapshotState")]
internal sealed record FeatureSnapshotState
{
    [Id(0)]
    public FeatureSnapshot Snapshot { get; init; } = new(0, []);

    /// <summary>The ID of the default project's latest publishing task; null if none was submitted.</summary>
    [Id(1)]
    public string? Work { get; init; }

    /// <summary>Stale views for which a notification has been sent.</summary>
    [Id(2)]
    public IReadOnlyList<string> Stale { get; init; } = [];

    /// <summary>The ID of the latest publishing task of each other project.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, string>? ProjectTasks { get; init; }

    public string? GetTask(string project) =>
        project is ProjectSnapshot.DefaultName ? Work : ProjectTasks?.GetValueOrDefault(project);

    public FeatureSnapshotState WithTask(string project, string id)
    {
        if (project is ProjectSnapshot.DefaultName)
            return this with { Work = id };

        var tasks = ProjectTasks?.ToDictionary() ?? [];
        tasks[project] = id;
        return this with { ProjectTasks = tasks };
    }
}
