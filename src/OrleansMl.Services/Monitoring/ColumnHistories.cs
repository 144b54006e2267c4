using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Changes;
using OrleansMl.Core.Serving.Routing;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reads the <see cref="ColumnHistory"/> of models with continuous training. Each version is read once. Thread-safe.</summary>
internal sealed class ColumnHistories(
    IModelSource models,
    TimeProvider time,
    IOutcomeRowStore? loops = null
) : IDatabaseCache
{
    private const int MaxModels = 1_024;

    // A cycle on another silo may find that a label was only renamed.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Entry> _entries = new();

    /// <param name="schema">The schema in the state of continuous training; null to read it.</param>
    public async Task<ColumnHistory> FindAsync(
        ModelSnapshot model,
        TrainedSchema? schema,
        CancellationToken cancellationToken
    )
    {
        var entry = _entries.GetValueOrDefault(model.Name);
        if (entry?.CreatedAt != model.CreatedAt)
            entry = null;

        if (
            entry is null
            || entry.Latest < model.LatestVersion
            || (entry.HasSeveralLabels && time.GetElapsedTime(entry.ReadAt) > MaxAge)
        )
        {
            if (_entries.Count >= MaxModels)
                _entries.Clear();
            entry = _entries[model.Name] = await ReadAsync(model, entry, cancellationToken);
        }

        return new(entry.Columns, schema ?? entry.Schema);
    }

    /// <inheritdoc/>
    public void DropCached() => _entries.Clear();

    private async Task<Entry> ReadAsync(
        ModelSnapshot model,
        Entry? earlier,
        CancellationToken cancellationToken
    )
    {
        Dictionary<int, IReadOnlyList<string>> columns = [];
        var deleted = model.DeletedVersions?.ToHashSet() ?? [];
        foreach (var number in Enumerable.Range(1, model.LatestVersion).Except(deleted))
        {
            if (earlier?.Columns.GetValueOrDefault(number) is { } known)
                columns[number] = known;
            else if (
                await models.FindVersionAsync(new(model.Name, number), cancellationToken) is
                { } version
            )
                columns[number] = new LiveTask(version).Columns;
        }

        var schema = loops is null
            ? new()
            : (await loops.GetStateAsync(model.Name, cancellationToken)).Schema;
        return new(model.CreatedAt, model.LatestVersion, columns, schema, time.GetTimestamp());
    }

    private sealed record Entry(
        DateTimeOffset CreatedAt,
        int Latest,
        Dictionary<int, IReadOnlyList<string>> Columns,
        TrainedSchema Schema,
        long ReadAt
    )
    {
        public bool HasSeveralLabels { get; } =
            Columns.Values.Where(each => each.Count > 0).DistinctBy(each => each[^1]).Skip(1).Any();
    }
}
