using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Comparisons;

/// <summary>Checks the <c>if</c> of a <c>promote</c> task.</summary>
internal sealed class PromotionComparisons(IGrainFactory grains, ComparedVersions versions)
{
    public const string NoRegression = "no_regression";
    public const string PrivateRows = "its rows are private";

    /// <inheritdoc cref="ComparedVersions.FindAsync"/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        PromoteDocument request,
        CancellationToken cancellationToken
    )
    {
        if (request.If is PromotionRequirement.NoRegression)
        {
            var named = await FindAsync(request with { If = PromotionRequirement.Any });
            var candidate = await GetAsync(
                ComparedVersions.ModelsOf(named).First(),
                cancellationToken
            );
            if (await FindObstacleAsync(candidate, request, cancellationToken) is not null)
                return named;
        }

        return await FindAsync(request);

        Task<IReadOnlyList<string>> FindAsync(PromoteDocument document) =>
            versions.FindAsync(document, document.Alias, cancellationToken);
    }

    /// <param name="inputs">The result of <see cref="FindInputsAsync"/>.</param>
    /// <param name="report">Receives the number of rows compared.</param>
    public async Task<PromotionCheck> CheckAsync(
        IReadOnlyList<string> inputs,
        PromoteDocument request,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        if (request.If is PromotionRequirement.Any)
            return new(IsPassed: true, "no comparison was requested");

        var models = ComparedVersions.ModelsOf(inputs).Distinct().ToList();
        var candidate = await GetAsync(models[0], cancellationToken);
        var requirement = request.If
            ?? (
                TrainedVersion.Of(candidate).IsUpdate
                    ? PromotionRequirement.NoRegression
                    : PromotionRequirement.Better
            );
        if (requirement is not PromotionRequirement.NoRegression || models is not [_, var other])
        {
            var comparison = await versions.CompareAsync(
                inputs,
                request,
                report,
                cancellationToken
            );
            var (deserves, reason) = Promotions.Decide(comparison);
            if (
                deserves
                && request.Dataset is null
                && comparison.Against is { } against
                && new StoredScoreCheck(
                    candidate,
                    await GetAsync(against, cancellationToken)
                ).FindIndependentObjection()
                    is { } objection
            )
                return new(IsPassed: false, objection, comparison);

            return new(deserves, reason, comparison)
            {
                Summary = Promotions.Decide(comparison, withMetrics: false).Reason,
            };
        }

        var judge = new NoRegressionJudge(
            grains,
            candidate,
            await GetAsync(other, cancellationToken)
        );
        var pinned = request with { Model = $"{candidate.Id}", Against = $"{other}" };
        if (await FindObstacleAsync(candidate, pinned, cancellationToken) is { } obstacle)
            return await judge.DecideWithoutComparisonAsync(obstacle, cancellationToken);

        try
        {
            return await judge.DecideAsync(
                await versions.CompareAsync(inputs, request, report, cancellationToken),
                isHoldOut: request.Dataset is not null,
                cancellationToken
            );
        }
        catch (InvalidInputException error) when (MayChangeColumns(candidate, request))
        {
            return await judge.DecideWithoutComparisonAsync(error.Message, cancellationToken);
        }
    }

    // An application's class changes with its releases. For other versions, or with chosen rows, a failed comparison is the caller's mistake.
    private static bool MayChangeColumns(ModelVersionSnapshot candidate, PromoteDocument request) =>
        candidate.RowClass is not null
        && request is { If: PromotionRequirement.NoRegression, Dataset: null, Slices.Count: 0 };

    /// <summary>Returns why an application's version cannot be compared on the same rows; otherwise null.</summary>
    private async Task<string?> FindObstacleAsync(
        ModelVersionSnapshot candidate,
        PromoteDocument request,
        CancellationToken cancellationToken
    )
    {
        if (!MayChangeColumns(candidate, request))
            return null;
        if (candidate.Lineage.Privacy is not null)
            return PrivateRows;

        try
        {
            await versions.FindAsync(request, request.Alias, cancellationToken);
            return null;
        }
        catch (InvalidInputException error)
        {
            return error.Message;
        }
    }

    private async Task<ModelVersionSnapshot> GetAsync(
        ModelVersionId id,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IModelGrain>(id.Name).GetVersionAsync(id.Version, cancellationToken)
        ?? throw new NotFoundException($"Model version {id} was not found.");
}
