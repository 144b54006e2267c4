using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Monitoring;

/// <summary>The persistent state of a model's monitoring grain. Collections are immutable.</summary>
[GenerateSerializer]
[Alias("oml.ModelWatchState")]
internal sealed record ModelWatchState
{
    [Id(0)]
    public IReadOnlyList<VersionWatchState> Versions { get; init; } = [];

    /// <summary>Active and recently cleared alerts, oldest first.</summary>
    [Id(1)]
    public IReadOnlyList<AlertSnapshot> Alerts { get; init; } = [];

    /// <summary>Unpublished alert changes, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<AlertNotice> Unpublished { get; init; } = [];

    /// <summary>The start of the last evaluated quality window, in Unix seconds.</summary>
    [Id(3)]
    public long QualityThrough { get; init; } = -1;

    /// <summary>The number of consecutive quality measurements beyond the threshold, by rule and version.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, int> QualityStreaks { get; init; } =
        new Dictionary<string, int>();

    /// <summary>The end of the latest window whose alert has been deleted, so that it is not raised again.</summary>
    [Id(5)]
    public DateTimeOffset? ForgottenThrough { get; init; }

    /// <summary>The silos' counts for the windows that were open at the last checkpoint.</summary>
    [Id(6)]
    public IReadOnlyList<WatchReport> Open
    {
        get => field ?? [];
        init;
    }

    /// <summary>The requests that versions without reference rows are compared with, the last used one last.</summary>
    [Id(7)]
    public TrafficHistory[] Histories
    {
        get => field ?? [];
        init;
    }

    /// <summary>Returns the state without a deleted version.</summary>
    /// <param name="keepsHistory">Whether its cleared alerts, and those of continuous training, stay.</param>
    public ModelWatchState Without(int version, bool keepsHistory) =>
        this with
        {
            Open = [.. Open.Where(report => report.Version != version)],
            Versions = [.. Versions.Where(each => each.Version != version)],
            Alerts =
            [
                .. Alerts.Where(alert =>
                    alert.Version != version
                    || (
                        keepsHistory
                        && alert is { ClearedAt: not null } or { Kind: AlertKinds.Retraining }
                    )
                ),
            ],
        };
}
