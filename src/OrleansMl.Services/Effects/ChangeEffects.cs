using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Effects;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Effects;

/// <inheritdoc cref="IChangeEffects"/>
internal sealed partial class ChangeEffects(
    ModelEffects models,
    DatasetEffects datasets,
    FeatureViewEffects views,
    ICatalog catalog,
    WorkKinds kinds,
    IProjects projects,
    TimeProvider time,
    ILogger<ChangeEffects> logger
) : IChangeEffects
{
    // Below the timeout of a grain call, which would make a committed change look failed.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);

    public async Task<IReadOnlyList<ChangeEffect>?> FindAsync(
        ResourceChange change,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(TimeLimit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        var scan = new ClusterScan(catalog, kinds, stop.Token);
        List<ChangeEffect> effects = [];
        try
        {
            var found = Find(change, scan).GetAsyncEnumerator(stop.Token);
            while (await found.MoveNextAsync().AsTask().WaitAsync(stop.Token))
                effects.Add(Describe(found.Current, change));
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogIncomplete(error, change.Resource.Name);
            var cause = timeout.IsCancellationRequested
                ? $"took more than {TimeLimit.TotalSeconds} s"
                : "failed; the silo's log has the cause";
            effects.Add(
                new()
                {
                    Dependent = $"other dependents of the {change.Resource}",
                    Outcome = ChangeOutcomes.AtRisk,
                    Message = $"Their check {cause}. See their status.",
                }
            );
        }

        return effects.Count == 0
            ? null
            : [.. effects.Distinct().OrderBy(effect => effect.Outcome == ChangeOutcomes.Follows)];
    }

    private IAsyncEnumerable<Effect> Find(ResourceChange change, ClusterScan scan) =>
        change switch
        {
            ModelChange model => models.FindAsync(model, scan),
            DatasetChange dataset => datasets.FindAsync(dataset, scan),
            _ => views.FindAsync((FeatureViewChange)change, scan),
        };

    private ChangeEffect Describe(Effect effect, ResourceChange change)
    {
        var isHidden =
            effect.Dependent.Resource is { } resource
            && (
                resource.ProjectIn(projects) != change.Resource.ProjectIn(projects)
                || change.MayRead?.Invoke(
                    ResourceRefs.AccessKinds[resource.Kind],
                    resource.Whole().Name
                )
                    is false
            );
        return new()
        {
            Dependent = isHidden
                ? effect.Dependent.Anonymize(projects)
                : effect.Dependent.Description,
            Outcome = effect.Outcome,
            Message = isHidden ? Summarize(effect.Outcome) : effect.Message,
        };
    }

    private static string Summarize(string outcome) =>
        outcome switch
        {
            ChangeOutcomes.Follows => "It follows the change.",
            ChangeOutcomes.Stays => "It stays on what it used before.",
            _ => "Its owner should check its results.",
        };

    [LoggerMessage(LogLevel.Warning, "Not all dependents of {Resource} could be checked.")]
    private partial void LogIncomplete(Exception error, string resource);
}
