using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Packaging;
using OrleansMl.Federated.Publishing;

namespace OrleansMl.Federated.Submission;

/// <summary>Finds how much a job's start version has learned.</summary>
internal sealed class StartPriors(IGrainFactory grains)
{
    /// <summary>Returns null if only the job's own examples count.</summary>
    public async Task<NewtonPrior?> FindAsync(
        FederatedSpec spec,
        ModelVersionSnapshot? start,
        AddedFeatures? added,
        CancellationToken cancellationToken
    )
    {
        if (start is null)
            return null;

        if (start.Lineage.Source?.StartsWith("federated/", StringComparison.Ordinal) is true)
        {
            var published = await grains
                .GetGrain<IDeviceVersionGrain>($"{start.Id}")
                .GetAsync(cancellationToken);
            return new(published.Files?.Examples);
        }

        // Without a strong prior, nothing would hold the predictions for apps that lack a new input.
        if (added is { Inputs.Count: > 0 })
            return new(Examples: null);

        return
            Newton.VariantOf(spec) is NewtonVariant.Plain
            && !PackageStarts.IsUntrained(start)
            && start.Evaluations.FirstOrDefault(each => each.Split == "train") is { } trained
            ? NewtonPrior.OfCentralRows(trained.Examples)
            : null;
    }
}
