using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Services.Training;

/// <summary>Resolves <c>open_rows</c> at submission.</summary>
internal static class OpenDatasets
{
    /// <summary>Returns the plan with the notes on its open rows.</summary>
    /// <exception cref="NotFoundException">Their dataset version does not exist.</exception>
    /// <exception cref="InvalidInputException">They do not fit the plan.</exception>
    public static async Task<TrainingPlan> CheckAsync(
        IGrainFactory grains,
        TrainingConfig config,
        TrainingPlan plan,
        TrainingData data,
        CancellationToken cancellationToken
    )
    {
        if (config.OpenRows is not { } named)
            return plan;

        var open = await grains
            .GetGrain<IDatasetGrain>(named.Name)
            .GetVersionAsync(named.Version, cancellationToken)
            ?? throw new NotFoundException($"open_rows: dataset version {named} was not found.");
        return plan with
        {
            Notes = [.. plan.Notes, .. OpenRowRules.Check(plan, data.AsSource(), open)],
        };
    }
}
