using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>
/// Looks up how a version's training data marked missing values, so that a placeholder such as -999 in a file is not scored as a
/// number. Thread-safe.
/// </summary>
internal sealed class TrainingMissingWords(
    IModelSource models,
    IGrainFactory grains,
    TimeProvider time
)
{
    private const int MaxCached = 4096;

    /// <summary>Loaded models keep serving while the database is unavailable, so the lookup must not wait for it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ModelVersionId, TableOptions?> _cache = new();

    /// <summary>Returns the options to read a file with, and what to tell the user about them.</summary>
    public async Task<(TableOptions? Options, IEnumerable<string> Notes)> FindAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (_cache.TryGetValue(version, out var options))
            return (options, Describe(options));

        try
        {
            options = await FetchAsync(version, cancellationToken)
                .WaitAsync(Timeout, time, cancellationToken);
        }
        catch (Exception error)
            when (error is TimeoutException or UnavailableException or OrleansException)
        {
            return (
                null,
                [
                    "the import options of the training data could not be loaded. If the training data was imported with --missing or --keep-words, score the file again with the same options",
                ]
            );
        }

        if (_cache.Count >= MaxCached)
            _cache.Clear();
        _cache[version] = options;
        return (options, Describe(options));
    }

    private async Task<TableOptions?> FetchAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        // With feature views, Dataset is the joined training set.
        var lineage = (await models.FindVersionAsync(version, cancellationToken))?.Lineage;
        if ((lineage?.Data?.Source ?? lineage?.Dataset) is not { } id)
            return null;

        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, cancellationToken);
        return dataset?.Form is { } form
            ? new TableOptions { Missing = form.Missing, KeepWords = form.KeepWords }
            : null;
    }

    private static IEnumerable<string> Describe(TableOptions? options) =>
        (options?.Missing ?? []).Select(word =>
            $"'{word}' means a missing value, as in the training data"
        );
}
