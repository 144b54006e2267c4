using System.Collections.Concurrent;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.TestSupport.Operations;

/// <summary>An in-memory catalog with fault injection.</summary>
public sealed class MemoryCatalog(FaultPlan faults) : ICatalog
{
    private readonly ConcurrentDictionary<(string Kind, string Key), CatalogEntry> _rows = new();

    /// <summary>Delays or fails each call, to simulate a database outage.</summary>
    public Func<Task>? Patience { get; set; }

    public CatalogEntry? Find(string kind, string key) => _rows.GetValueOrDefault((kind, key));

    public void Add(CatalogEntry entry) => _rows[(entry.Kind, entry.Key)] = entry;

    /// <summary>Resets to the initial state.</summary>
    public void Forget()
    {
        _rows.Clear();
        Patience = null;
    }

    public Task UpsertAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        var bytes = Encoding.UTF8.GetByteCount(entry.Summary);
        if (bytes > 16_384)
            throw new InvalidInputException($"The summary has {bytes} bytes, at most 16384 fit.");
        return WriteAsync(entry.Kind, entry.Key, () => Add(entry));
    }

    public Task RemoveAsync(string kind, string key, CancellationToken cancellationToken) =>
        WriteAsync(kind, key, () => _rows.TryRemove((kind, key), out _));

    public async Task<IReadOnlyList<CatalogEntry>> ListAsync(
        CatalogQuery query,
        CancellationToken cancellationToken
    )
    {
        if (query.Offset < 0 || query.Limit is < 1 or > 1_000)
            throw new InvalidInputException($"No page has {query.Limit} rows at {query.Offset}.");
        await WaitAsync();
        return
        [
            .. _rows
                .Values.Where(row =>
                    row.Kind == query.Kind
                    && (query.Statuses.Count == 0 || query.Statuses.Contains(row.Status))
                    && row.Key.StartsWith(query.KeyPrefix ?? "", StringComparison.Ordinal)
                    && query.Names?.Includes(row.Key) != false
                    && query.Words.All(word =>
                        (query.SearchesSummary ? $"{row.Key} {row.Summary}" : row.Key).Contains(
                            word,
                            StringComparison.OrdinalIgnoreCase
                        )
                    )
                )
                .OrderBy(row => query.Words.Count > 0 ? row.Key.Length : 0)
                .ThenByDescending(row => row.CreatedAt)
                .ThenByDescending(row => row.Key, StringComparer.Ordinal)
                .Skip(query.Offset)
                .Take(query.Limit),
        ];
    }

    public async Task<IReadOnlyDictionary<string, long>> CountAsync(
        string kind,
        NameFilter? names,
        CancellationToken cancellationToken
    )
    {
        await WaitAsync();
        return _rows
            .Values.Where(row => row.Kind == kind && names?.Includes(row.Key) != false)
            .GroupBy(row => row.Status)
            .ToDictionary(group => group.Key, group => group.LongCount());
    }

    private Task WriteAsync(string kind, string key, Action write) =>
        faults.ApplyAsync($"catalog {kind}/{key}", async () =>
        {
            await WaitAsync();
            write();
        });

    private Task WaitAsync() => Patience?.Invoke() ?? Task.CompletedTask;
}
