using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Services.Comparisons;

namespace OrleansMl.Gateway.Comparisons;

/// <summary>Reads a model's history from its grain.</summary>
internal static class HistoryReading
{
    /// <summary>The maximum number of versions per read.</summary>
    public const int MaxVersions = 200;

    /// <summary>The default number of versions.</summary>
    public const int DefaultVersions = 30;

    /// <summary>Reads the newest versions.</summary>
    /// <exception cref="NotFoundException">There is no such model.</exception>
    public static async Task<ModelHistory> ReadAsync(
        IGrainFactory grains,
        BatchScores batches,
        string model,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(model);
        var snapshot = await grain.GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var numbers = snapshot.Versions().Where(snapshot.IsServable).ToList();
        var read = await Task.WhenAll(
            Enumerable
                .Reverse(numbers)
                .Take(limit)
                .Select(number => grain.GetVersionAsync(number, cancellationToken))
        );
        List<ModelVersionSnapshot> versions = [.. read.OfType<ModelVersionSnapshot>()];
        return await batches.AddAsync(
            ModelHistories.Of(model, versions),
            versions,
            numbers.Count > limit
                ? await grain.GetVersionAsync(numbers[0], cancellationToken)
                : null,
            cancellationToken
        );
    }
}
