using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>Reports the request logs that lack the identifier, because a search of them finds nothing even if they hold a person's requests.</summary>
internal sealed class RequestLogCheck(
    IDatabaseSearch database,
    IErasureStore store,
    IGrainFactory grains
)
{
    private readonly Dictionary<string, List<(string Column, string Logged)>> _identifiers = [];
    private DateTimeOffset? _suppressedSince;

    public async Task RunAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        if (
            !version.Source.StartsWith(PayloadCommits.SourcePrefix, StringComparison.Ordinal)
            || version.Schema.Any(column => attempt.Values.Names(column.Name))
        )
            return;

        var model = version.Source[PayloadCommits.SourcePrefix.Length..];
        var identifiers = await FindIdentifiersAsync(attempt, model, cancellationToken);
        if (identifiers is not [var (column, _), ..])
        {
            attempt.OutOfReach.Add(
                $"The requests in {version.Id.Name} that contain no value, because model {model} does not receive the named columns."
            );
            return;
        }

        var renamed = version.Schema.FirstOrDefault(each =>
            identifiers.Exists(input => input.Logged == LookupKeys.ColumnOf(each.Name))
        );
        if (renamed is null)
        {
            if (await HasEarlierRowsAsync(attempt, version, cancellationToken))
                Report(
                    $"it logs requests to model {model} without '{column}', so the person's rows cannot be found; delete and purge the version"
                );
        }
        else if (attempt.Record.Hashes.Any(hash => hash.SearchLength == 0))
            Report($"it logs '{column}' as '{renamed.Name}'; erase the values in both columns");

        void Report(string problem) =>
            attempt.Report(new(DeletionKinds.Dataset, $"{version.Id}", problem));
    }

    // Later requests were filtered before their excluded columns were dropped.
    private async Task<bool> HasEarlierRowsAsync(
        ErasureAttempt attempt,
        DatasetManifest version,
        CancellationToken cancellationToken
    )
    {
        _suppressedSince ??= (
            (await store.FindAsync(attempt.Record.Id, cancellationToken))?.State ?? attempt.State
        )
            .Receipt
            .RequestedAt;
        var first = version
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == "call_time")
            .Min(column => column.Minimum);
        return first is null || first <= _suppressedSince.Value.ToUnixTimeMilliseconds();
    }

    /// <summary>Returns the named columns that a model's callers send as inputs or keys, and their names in the log.</summary>
    private async Task<List<(string Column, string Logged)>> FindIdentifiersAsync(
        ErasureAttempt attempt,
        string model,
        CancellationToken cancellationToken
    )
    {
        if (_identifiers.TryGetValue(model, out var known))
            return known;

        List<(string Column, string Logged)> sent = [];
        foreach (var key in await database.ListKeysAsync("model-version", cancellationToken))
        {
            if (
                !key.StartsWith($"{model}@", StringComparison.Ordinal)
                || await grains.GetGrain<IModelVersionGrain>(key).GetAsync(cancellationToken)
                    is not { } version
            )
                continue;

            foreach (var input in PackedInputs.Expand(version.Signature).Inputs)
            {
                sent.Add((input.Column ?? input.Name, input.Name));
                sent.AddRange((input.Feature?.Keys ?? []).Select(name => (name, name)));
            }
        }
        var identifiers = sent.FindAll(input => attempt.Values.Names(input.Column));
        _identifiers[model] = identifiers;
        return identifiers;
    }
}
