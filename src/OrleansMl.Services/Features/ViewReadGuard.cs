using System.Collections.Concurrent;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Features;

/// <summary>
/// Keeps callers that may only predict from reading the views that hold a model's records. A view's values change their origin only with
/// the snapshot, so the lineage is read once per snapshot and not on each request. Thread-safe.
/// </summary>
public sealed class ViewReadGuard(ModelScopeGuard scope, TimeProvider time)
{
    // A recommender can adopt an existing view without a new snapshot.
    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, Verdict> _verdicts = [];

    /// <exception cref="AccessRefusedException">The caller may not read one of the views.</exception>
    internal async ValueTask RequireAsync(
        AccessGrant caller,
        ServedFeatures served,
        IEnumerable<string> views,
        CancellationToken cancellationToken
    )
    {
        foreach (var view in views)
        {
            var use = ResourceUse.Read(ResourceKind.FeatureView, view);
            if (scope.MayReadRecords(caller, use))
                continue;

            // Only views that exist get a verdict, which bounds their number.
            served.Find(view);
            if (await GetVerdict(use, served.Number).HoldsRecords.WaitAsync(cancellationToken))
                throw new AccessRefusedException(
                    $"'{caller.Name}' is not allowed to read {use}, because it holds the histories, outcomes or requests of a model's users. That requires {RolePermissions.DescribeRequired(Permission.Read)}."
                );
        }
    }

    private Verdict GetVerdict(ResourceUse view, long snapshot)
    {
        if (
            !_verdicts.TryGetValue(view.Name, out var known)
            || known.Snapshot != snapshot
            || known.HoldsRecords is { IsCompleted: true, IsCompletedSuccessfully: false }
        )
            return _verdicts[view.Name] = new(snapshot, time.GetTimestamp(), CheckAsync(view));

        // The refresh runs in the background, so that reads continue during a database outage.
        if (time.GetElapsedTime(known.CheckedAt) > RefreshPeriod)
        {
            var renewed = known with { CheckedAt = time.GetTimestamp() };
            if (_verdicts.TryUpdate(view.Name, renewed, known))
                _ = RefreshAsync(view, renewed);
        }
        return known;
    }

    private async Task RefreshAsync(ResourceUse view, Verdict known)
    {
        var check = CheckAsync(view);
        await ((Task)check).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (check.IsCompletedSuccessfully)
            _verdicts.TryUpdate(view.Name, known with { HoldsRecords = check }, known);
    }

    // Requests share the check, so it must depend on no request's token or grain scheduler.
    private Task<bool> CheckAsync(ResourceUse view) =>
        Task.Run(() => scope.HoldsRecordsAsync(view, CancellationToken.None));

    private sealed record Verdict(long Snapshot, long CheckedAt, Task<bool> HoldsRecords);
}
