using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Builds the catalog's row of a model's active alerts.</summary>
internal static class ActiveAlertRows
{
    // Keeps the row small.
    private const int MaxListedAlerts = 5;

    /// <param name="alerts">The alerts that users see, newest first.</param>
    public static CatalogChange Of(string model, IEnumerable<AlertSnapshot> alerts)
    {
        AlertSnapshot[] active = [.. alerts.Where(alert => alert.ClearedAt is null)];
        if (active.Length == 0)
            return new CatalogChange(CatalogKinds.ActiveAlerts, model, null);

        var listed = new ActiveAlerts(
            model,
            active.Length,
            [.. active.OrderByDescending(AlertText.RankOf).Take(MaxListedAlerts)]
        )
        {
            Summary = AlertText.Summarize(active),
        };
        return new CatalogChange(
            CatalogKinds.ActiveAlerts,
            model,
            CatalogPublisher.Row(CatalogKinds.ActiveAlerts, model, "", active[0].RaisedAt, listed)
        );
    }
}
