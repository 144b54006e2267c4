using System.Globalization;
using Orleans;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;

namespace OrleansMl.Gateway.History;

/// <summary>Reads a model's events from the records that the registry and the monitoring keep anyway.</summary>
internal sealed class ModelMarks(IGrainFactory grains, ICatalog catalog)
{
    private const int MaxVersions = 1_000;

    /// <summary>Returns the model's new versions, alias moves and alerts, oldest first.</summary>
    public async Task<IReadOnlyList<HistoryMark>> ReadAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        if (await grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken) is not { } model)
            return [];

        var versions = await catalog.ListAsync(
            new CatalogQuery(CatalogKinds.ModelVersion, [], $"{name}@", Limit: MaxVersions),
            cancellationToken
        );
        var alerts = await grains
            .GetGrain<IModelWatchGrain>(name)
            .GetAlertsAsync(cancellationToken);

        // Alias moves and alerts outlive the deletion of a model.
        return
        [
            .. versions
                .Select(version => new HistoryMark(
                    version.CreatedAt,
                    HistoryMarkKind.Version,
                    $"Version {version.Key[(name.Length + 1)..]} registered"
                ))
                .Concat(model.History.Reverse().Select(Describe))
                .Concat(
                    alerts.Where(alert => alert.RaisedAt >= model.CreatedAt).SelectMany(Describe)
                )
                .Where(mark => mark.At >= model.CreatedAt)
                .OrderBy(mark => mark.At),
        ];
    }

    private static HistoryMark Describe(AliasChange change) =>
        new(
            change.At,
            HistoryMarkKind.Alias,
            change switch
            {
                { To: null } => $"Alias {change.Alias} removed",
                { From: null } => $"Alias {change.Alias} set to version {change.To}",
                _ => $"Alias {change.Alias} moved from version {change.From} to {change.To}",
            }
        );

    private static IEnumerable<HistoryMark> Describe(AlertSnapshot alert)
    {
        var subject = string.Create(
            CultureInfo.InvariantCulture,
            $"{(alert.Feature is null ? "" : $"{alert.Feature} of ")}version {alert.Version}"
        );
        yield return new(
            alert.Since ?? alert.RaisedAt,
            HistoryMarkKind.Alert,
            alert.Cause is null
                ? $"Alert {alert.Rule} raised for {subject}"
                : $"Alert on {AlertText.DescribeCause(alert)} for {subject}"
        );
        if (alert.ClearedAt is { } cleared)
            yield return new(
                cleared,
                HistoryMarkKind.AlertCleared,
                $"Alert {(alert.Cause is null ? alert.Rule : $"on {AlertText.DescribeCause(alert)}")} cleared for {subject}"
            );
    }
}
