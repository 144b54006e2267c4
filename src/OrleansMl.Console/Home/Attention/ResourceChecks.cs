using Orleans;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Features;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Finds blocked data, outdated features and versions that await approval.</summary>
internal sealed class ResourceChecks(
    IGrainFactory grains,
    ICatalog catalog,
    FeatureFreshness features
)
{
    /// <summary>Finds the datasets whose newest version a validation has blocked. A person who blocks a version knows about it.</summary>
    public async Task<IEnumerable<Concern>> FindBlockedDatasetsAsync(
        CancellationToken cancellationToken
    )
    {
        var datasets = await catalog.FindAsync<DatasetSummary>(
            CatalogKinds.Dataset,
            nameof(DatasetSummary.BlockedVersions),
            cancellationToken
        );

        List<Concern> found = [];
        foreach (
            var summary in datasets.Where(each =>
                each.BlockedVersions?.Any(version => version >= each.LatestVersion) == true
            )
        )
        {
            var dataset = await grains
                .GetGrain<IDatasetGrain>(summary.Name)
                .GetAsync(cancellationToken);
            var verdict = dataset?.Verdicts.FirstOrDefault(each =>
                each.Version == dataset.Versions[^1]
            );
            if (verdict is not { IsBlocked: true, By.Length: 0 })
                continue;

            found.Add(
                new Concern(
                    "warn",
                    "Blocked",
                    $"Validation blocked dataset version {summary.Name}@{verdict.Version}.",
                    $"datasets/{summary.Name}/validation?version={verdict.Version}"
                )
                {
                    Detail = string.Join(
                        "; ",
                        verdict.Anomalies.Where(each => each.Blocks).Select(each => each.Text)
                    ),
                    At = verdict.At,
                    Resource = summary.Name,
                }
            );
        }
        return found;
    }

    public async Task<IEnumerable<Concern>> FindProposalsAsync(CancellationToken cancellationToken)
    {
        var models = await catalog.FindAsync<ModelSummary>(
            CatalogKinds.Model,
            nameof(ModelSummary.PendingVersions),
            cancellationToken
        );
        return models
            .Where(model => model.PendingVersions is { Count: > 0 })
            .Select(model => new Concern(
                "busy",
                "Review",
                DescribePending(model.Name, model.PendingVersions!),
                $"models/{model.Name}#proposals"
            )
            {
                Resource = model.Name,
                Model = model.Name,
            });
    }

    public async Task<IEnumerable<Concern>> FindOutdatedFeaturesAsync(
        CancellationToken cancellationToken
    ) =>
        from outdated in await features.ListOutdatedAsync().WaitAsync(cancellationToken)
        let problem = outdated.Published.Error is null
            ? "has received no new data within its freshness limit"
            : "could not publish its newest data"
        select new Concern(
            "warn",
            "Stale",
            $"Feature view {outdated.View} {problem}.",
            $"features/{outdated.View}"
        )
        {
            Detail = outdated.Published.Error,
            At = outdated.Published.StaleSince,
            Resource = outdated.View,
        };

    private static string DescribePending(string model, IReadOnlyList<int> versions) =>
        versions is [var only]
            ? $"Model version {model}@{only} awaits approval."
            : $"{versions.Count} versions of model {model} await approval; the newest is {model}@{versions.Max()}.";
}
