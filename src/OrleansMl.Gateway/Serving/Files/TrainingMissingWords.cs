using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>
/// Looks up how a version's training data marked missing values, so that a placeholder such as -999 in a file is not scored as a
/// number. It also finds the units of the training data's columns. Thread-safe.
/// </summary>
internal sealed class TrainingMissingWords(
    IModelSource models,
    IGrainFactory grains,
    TimeProvider time,
    ILocalArtifacts? artifacts = null
) : IDatabaseCache
{
    private const int MaxCached = 256;

    /// <summary>A caller should not wait for an unavailable database.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ModelVersionId, TrainingImport> _cache = new();

    /// <summary>Returns how the version's training data was read.</summary>
    /// <exception cref="UnavailableException">The lookup failed, so a file could be misread.</exception>
    public async Task<TrainingImport> FindAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (_cache.TryGetValue(version, out var import))
            return import;

        try
        {
            import = await FetchAsync(version, cancellationToken)
                .WaitAsync(Timeout, time, cancellationToken);
        }
        catch (Exception error)
            when (error is TimeoutException or OrleansException or ArtifactNotFoundException)
        {
            throw new UnavailableException(
                $"The units and import options of the training data of {version} could not be loaded, so the file could be misread. Try again, or send the rows as JSON.",
                error
            );
        }

        if (_cache.Count >= MaxCached)
            _cache.Clear();
        _cache[version] = import;
        return import;
    }

    /// <inheritdoc/>
    public void DropCached() => _cache.Clear();

    private async Task<TrainingImport> FetchAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var dataset = await TrainingDatasets.FindAsync(
            models,
            grains,
            artifacts,
            version,
            cancellationToken
        );
        var options = dataset?.Form is { } form
            ? new TableOptions
            {
                Missing = form.Missing,
                KeepWords = form.KeepWords,
                LastYear = form.LastYear,
            }
            : null;
        // A private dataset does not reveal its units, which is different from having none.
        var columns = dataset is { Policy: null } ? dataset.Schema : [];
        return new TrainingImport(options, columns, [.. Describe(options)])
        {
            IsVerbatim = dataset is { Form: null },
        };
    }

    private static IEnumerable<string> Describe(TableOptions? options) =>
        (options?.Missing ?? []).Select(word =>
            $"'{word}' means a missing value, as in the training data"
        );
}
