using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Evaluations;

/// <summary>Resolves <c>evaluation.compare_with</c> before each of one job's evaluations. Not thread-safe.</summary>
internal sealed class DeviceComparisons(
    IGrainFactory grains,
    ComparedWeights weights,
    OmittedWeights omitted,
    IProjects projects,
    IOptions<FederatedOptions> options,
    TimeProvider time
)
{
    // The build is a durable task, which the job's next activation finds again.
    private (ModelVersionId Version, Task<DeviceFile> Weights)? _build;

    /// <summary>Returns null while a compute slot derives the version's weights.</summary>
    /// <param name="previous">What the job's previous evaluation compared with, or null.</param>
    /// <param name="own">The weights to evaluate.</param>
    public async Task<DeviceComparison?> FindAsync(
        FederatedSpec spec,
        PreparedModel start,
        RoundComparison? previous,
        ArtifactId own,
        FederatedStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        var found = await FindComparedAsync(spec, start, previous, statistics, cancellationToken);
        return found is not null && start.Added is { Inputs.Count: > 0 }
            ? found with
            {
                WithoutNew = await omitted.StoreAsync(start, own, cancellationToken),
            }
            : found;
    }

    private async Task<DeviceComparison?> FindComparedAsync(
        FederatedSpec spec,
        PreparedModel start,
        RoundComparison? previous,
        FederatedStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        var model = await GetModelAsync(spec.Model.RegisterAs, cancellationToken);
        var served = ServedVersions.Of(
            model,
            spec.Promotion?.Alias ?? PromotionPolicy.ChampionAlias
        );
        var comparison = new RoundComparison { Served = served };
        var alias = ComparedAlias.Of(spec);
        try
        {
            var compared = alias is { } reference
                ? await ResolveAsync(reference, model, cancellationToken) ?? start.Start
                : spec.Evaluation!.CompareWith;
            if (compared is not { } version)
                return new(
                    comparison,
                    alias is null ? null : await weights.FindInitialAsync(start, cancellationToken)
                );

            projects.Require(spec.Name, ResourceUses.Of(spec));
            comparison = comparison with
            {
                Version = version,
                IsChampion =
                    version.Name == spec.Model.RegisterAs && version.Version == served.Champion,
            };
            var isUnchanged = previous is null ? alias is null : previous.Version == version;
            var file = (isUnchanged ? start.Scoring!.Compared : null)
                ?? await weights.FindAsync(start, version, cancellationToken)
                ?? await PollBuildAsync(spec, start, version, statistics);
            return file is null ? null : new(comparison, file);
        }
        catch (Exception error) when (IsObstacle(error))
        {
            var name = alias?.ToString() ?? $"{comparison.Version}";
            var obstacle =
                $"devices cannot compare the job's model with {name} ({error.Message.TrimEnd('.')})";
            return new(comparison with { Obstacle = obstacle }, null);
        }
    }

    private static bool IsObstacle(Exception error) =>
        error
            is InvalidInputException
                or InvalidDataException
                or NotFoundException
                or AccessRefusedException;

    private Task<ModelSnapshot?> GetModelAsync(string name, CancellationToken cancellationToken) =>
        grains.GetGrain<IModelGrain>(name).GetAsync(cancellationToken);

    /// <summary>Returns null if the alias does not exist.</summary>
    /// <param name="own">The job's model. Reading it again could give a version that the promotion's guard does not expect.</param>
    private async Task<ModelVersionId?> ResolveAsync(
        ModelStepReference alias,
        ModelSnapshot? own,
        CancellationToken cancellationToken
    )
    {
        var model =
            own?.Name == alias.Model ? own : await GetModelAsync(alias.Model, cancellationToken);
        return
            model is null
            || (alias.Reference.Length > 0 && !model.Aliases.ContainsKey(alias.Reference))
            ? null
            : VersionReferences.Resolve(model, alias.Reference);
    }

    private async Task<DeviceFile?> PollBuildAsync(
        FederatedSpec spec,
        PreparedModel start,
        ModelVersionId version,
        FederatedStatistics? statistics
    )
    {
        if (_build?.Version != version)
            _build = (
                version,
                Task.Run(() => BuildAsync(spec, start, version, statistics), CancellationToken.None)
            );

        var build = _build.Value.Weights;
        if (!build.IsCompleted)
            return null;

        _build = null;
        return await build;
    }

    private async Task<DeviceFile> BuildAsync(
        FederatedSpec spec,
        PreparedModel start,
        ModelVersionId version,
        FederatedStatistics? statistics
    )
    {
        var limit = options.Value.OptionalGraphTimeout;
        using var timeout = new CancellationTokenSource(limit, time);
        try
        {
            return await weights.BuildAsync(
                spec,
                version,
                start.Package!,
                statistics,
                timeout.Token
            );
        }
        catch (OperationCanceledException error) when (timeout.IsCancellationRequested)
        {
            throw new InvalidInputException(
                $"No compute slot packaged {version} within {limit.TotalSeconds:N0} s.",
                error
            );
        }
    }
}
