using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Rounds.SecondOrder;
using OrleansMl.Core.Federated.Tables;
using OrleansMl.Services.Publishing;

namespace OrleansMl.Services.Federated.Submission;

/// <summary>Finds how much a job's start version has learned from devices.</summary>
internal sealed class StartPriors(IGrainFactory grains)
{
    /// <summary>Returns null if only the job's own examples count, as for a version from the cluster, whose rows may be synthetic.</summary>
    public async Task<NewtonPrior?> FindAsync(
        ModelVersionSnapshot? start,
        AddedFeatures? added,
        CancellationToken cancellationToken
    )
    {
        // Without a prior, nothing would hold the predictions for apps that lack a new input.
        if (start?.Lineage.Source?.StartsWith("federated/", StringComparison.Ordinal) is not true)
            return added is { Inputs.Count: > 0 } ? new(Examples: null) : null;

        var published = await grains
            .GetGrain<IDeviceVersionGrain>($"{start.Id}")
            .GetAsync(cancellationToken);
        return new(published.Files?.Examples);
    }
}
