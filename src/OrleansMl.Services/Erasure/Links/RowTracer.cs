using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>Follows the keys of the erased rows through all tables before a pass erases any, and saves them.</summary>
internal sealed class RowTracer(
    IDatabaseSearch database,
    KeyMapReader maps,
    DatasetRows rows,
    ScoredRows scored
)
{
    public async Task<RowTrace> RunAsync(
        ErasureAttempt attempt,
        CancellationToken cancellationToken
    )
    {
        var map = await maps.ReadAsync(attempt, cancellationToken);
        var links = new RowLinks(
            new(Convert.FromHexString(attempt.Record.Key)),
            attempt.State.Links,
            attempt.FirstRequestedAt
        );
        var trace = new RowTrace(attempt, map, links);

        // A request log may leave out a column that its requests had.
        foreach (var (name, model) in map.Models)
        {
            if (
                model.Inputs.Any(input =>
                    attempt.Values.Names(input.Column ?? input.Name)
                    || input.Feature?.Keys.Any(attempt.Values.Names) == true
                )
            )
                links.Watch(KeyMap.ScopeOfModel(name));
        }

        do
        {
            do await ReadAsync(trace, _ => true, links.Read, cancellationToken);
            while (links.EndRound());
        } while (await LocateScoredAsync(trace, cancellationToken));

        await ReadAsync(trace, IsWatched, links.Account, cancellationToken);
        await ReadAsync(trace, IsWatchedTarget, links.Account, cancellationToken);
        await attempt.SaveAsync();
        return trace;

        bool IsWatched(RowKey key) => links.IsWatched(key.Scope);

        bool IsWatchedTarget(RowKey key) => key.Role is KeyRole.Derived && IsWatched(key);
    }

    private async Task<bool> LocateScoredAsync(RowTrace trace, CancellationToken cancellationToken)
    {
        var isChanged = false;
        Dictionary<string, DatasetRows.JudgedShard> judged = [];
        foreach (var version in trace.Map.Versions.Values.Where(each => each.Lineage is not null))
            await SkipUnreadableAsync(trace, version, async () =>
                isChanged |= await scored.LocateAsync(trace, version, judged, cancellationToken)
            );
        return isChanged;
    }

    /// <summary>Reads the tables that have one of some keys.</summary>
    private async Task ReadAsync(
        RowTrace trace,
        Func<RowKey, bool> selects,
        Action<TracedRow, IReadOnlyList<RowKey>> read,
        CancellationToken cancellationToken
    )
    {
        var (attempt, map, _) = trace;
        HashSet<string> seen = [];
        foreach (var (done, version) in map.Versions.Values.Index())
        {
            await attempt.ReportProgressAsync(done, map.Versions.Count, "dataset versions");
            if (map.Of(version) is var keys && keys.Any(selects))
                await SkipUnreadableAsync(trace, version, () =>
                    rows.ReadAsync(
                        trace,
                        version,
                        (row, _) => read(row, keys),
                        cancellationToken,
                        (shard, _) => !seen.Add(shard)
                    )
                );
        }

        foreach (var topic in map.Topics.Where(attempt.Includes))
        {
            if (map.OfTopic(topic) is var keys && keys.Any(selects))
                await database.ReadEventsAsync(
                    topic,
                    logged => read(trace.ToRow(topic, logged), keys),
                    cancellationToken
                );
            if (map.LearnerFields.ContainsKey(topic) && selects(EventKeyMap.LearnerKey(topic)))
                await database.ReadLearnedKeysAsync(
                    topic,
                    key => ReadSamples(attempt.ValuesInRows(topic), topic, key, read),
                    cancellationToken
                );
        }

        foreach (var stored in await database.ListPredictedModelsAsync(cancellationToken))
        {
            var model = stored.TrimStart('~');
            if (
                attempt.Includes(model)
                && map.OfPredictions(model) is var keys
                && keys.Any(selects)
            )
                await database.ReadPredictionsAsync(
                    stored,
                    prediction =>
                    {
                        if (prediction.Inputs is not null)
                            read(trace.ToRow(model, prediction), keys);
                    },
                    cancellationToken
                );
        }
    }

    // Samples outlive their events, and so may be all that says whose key it is.
    private static void ReadSamples(
        ErasedValues values,
        string topic,
        LearnedKey key,
        Action<TracedRow, IReadOnlyList<RowKey>> read
    )
    {
        foreach (var (position, data) in key.Samples)
            read(
                EventKeyMap.ToRow(key, position, EventKeyMap.FindOwner(values, data)),
                [EventKeyMap.LearnerKey(topic)]
            );
    }

    private static async Task SkipUnreadableAsync(
        RowTrace trace,
        DatasetManifest version,
        Func<Task> read
    )
    {
        try
        {
            await read();
        }
        catch (Exception error)
            when (error is ArtifactNotFoundException or ArtifactCorruptException)
        {
            trace.Attempt.ReportUnreadable(version.Id, error);
        }
    }
}
