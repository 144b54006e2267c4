using OrleansMl.Console.Layout;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.History;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Models;

/// <summary>Reads, filters and sorts the model list.</summary>
internal sealed class ModelListReader(
    ModelReader models,
    ActivityReader activity,
    HistoryReader history,
    Orleans.IGrainFactory grains
)
{
    /// <summary>The most models that are filtered and sorted.</summary>
    public const int MaxModels = 20_000;

    // Each score is read from its version's grain.
    private const int MaxSortedByScore = 500;
    private const int Chunk = 999;

    private static readonly Dictionary<string, Func<ModelRow, double?>> SortKeys = new()
    {
        ["updated"] = row => row.Model.UpdatedAt.ToUnixTimeMilliseconds(),
        ["score"] = row => row.Score?.Value,
        ["requests"] = row => row.Overall(HistoryMetrics.Requests),
        ["errors"] = row => row.Overall(HistoryMetrics.ErrorFraction),
        ["latency"] = row => row.Overall(HistoryMetrics.LatencyP99),
        ["health"] = row =>
            row.Health?.Kind switch
            {
                null => null,
                "bad" => 0,
                "warn" => 1,
                "good" => 2,
                _ => 3,
            },
    };

    /// <summary>Returns the viewer's models with their health and traffic, but without scores.</summary>
    public async Task<List<ModelRow>> ReadAsync(
        Caller viewer,
        string? prefix,
        CancellationToken cancellationToken
    )
    {
        var active = (await activity.ReadAsync(viewer, cancellationToken)).ToDictionary(each =>
            each.Model
        );
        var traffic = (
            await history.ListAsync(viewer, HistoryScope.Model, HistoryRange.Day, cancellationToken)
        ).ToDictionary(each => each.Name);

        List<ModelSummary> all = [];
        for (int? offset = 0; offset is { } from && all.Count < MaxModels; )
        {
            var page = await models.ListAsync(viewer, prefix, from, Chunk, cancellationToken);
            all.AddRange(page.Items);
            offset = page.Next;
        }

        return
        [
            .. all.DistinctBy(model => model.Name)
                .Select(model => new ModelRow(
                    model,
                    history.MayRead(viewer, HistoryScope.Model, model.Name)
                        ? ModelHealth.Of(active.GetValueOrDefault(model.Name))
                        : null,
                    traffic.GetValueOrDefault(model.Name)
                )),
        ];
    }

    /// <summary>Sorts rows, with those that lack the value last, and returns one page with its scores.</summary>
    /// <exception cref="RequestException">The order is unknown, or there are too many rows to sort by score.</exception>
    public async Task<Listing<ModelRow>> PageAsync(
        IReadOnlyList<ModelRow> rows,
        string sort,
        int offset,
        int size,
        CancellationToken cancellationToken
    )
    {
        var (column, sign) = sort.StartsWith('-') ? (sort[1..], -1) : (sort, 1);
        if (column != "name" && !SortKeys.ContainsKey(column))
            throw RequestException.Invalid(
                $"sort: expected name, {string.Join(", ", SortKeys.Keys)}; got '{sort}'. For descending order, add a leading '-'."
            );
        if (column == "score" && rows.Count > MaxSortedByScore)
            throw RequestException.Invalid(
                $"sort: at most {MaxSortedByScore} models can be sorted by score, but {rows.Count} match. Filter the list by name first."
            );

        if (column == "score")
            rows = await AddScoresAsync(rows, cancellationToken);
        var byName = rows.OrderBy(row => row.Model.Name, StringComparer.Ordinal);
        var sorted = SortKeys.TryGetValue(column, out var key)
            ? byName.OrderBy(row => sign * key(row) ?? double.PositiveInfinity)
            : byName.AsEnumerable();
        if (column == "name" && sign < 0)
            sorted = sorted.Reverse();

        return new(
            await AddScoresAsync([.. sorted.Skip(offset).Take(size)], cancellationToken),
            offset,
            offset > 0 ? Math.Max(0, offset - size) : null,
            offset + size < rows.Count ? offset + size : null
        );
    }

    private Task<ModelRow[]> AddScoresAsync(
        IReadOnlyList<ModelRow> rows,
        CancellationToken cancellationToken
    ) => Task.WhenAll(rows.Select(row => AddScoreAsync(row, cancellationToken)));

    private async Task<ModelRow> AddScoreAsync(ModelRow row, CancellationToken cancellationToken)
    {
        if (row is not { Score: null, Served: > 0 })
            return row;

        try
        {
            var version = await grains
                .GetGrain<IModelGrain>(row.Model.Name)
                .GetVersionAsync(row.Served, cancellationToken);
            return version is null ? row : row with { Score = MainScore.Of(version) };
        }
        catch (Contracts.NotFoundException)
        {
            // The champion is stored in a format that the cluster does not serve, so it has no scores.
            return row;
        }
    }
}
