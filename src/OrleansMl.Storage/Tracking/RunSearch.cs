using System.Data.Common;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>
/// Finds the first runs of a search without reading the whole experiment. If a clause matches few runs, it sorts those. Otherwise it
/// walks the index of the first sort key until the page is full. Runs that tie on that key are a smaller search of the same kind.
/// </summary>
internal sealed class RunSearch(
    TrackingDialect dialect,
    DbConnection connection,
    LifecycleView view,
    CancellationToken token
)
{
    // Beyond this, a few statements per experiment cost more than one sort.
    private const int MaxSeparateExperiments = 32;

    /// <summary>Returns the sequence numbers of the first runs, in order.</summary>
    public async Task<List<long>> FindAsync(
        IReadOnlyList<long> experiments,
        IReadOnlyList<SearchClause> filter,
        IReadOnlyList<SortKey> order,
        int count
    )
    {
        if (experiments.Count > MaxSeparateExperiments)
            return await SortAsync(
                sql => sql.In("r.experiment", experiments),
                filter,
                order,
                count
            );

        List<long> runs = [];
        foreach (var experiment in experiments)
            runs.AddRange(await FindInAsync(experiment, [.. filter], [.. order], count));
        return experiments.Count == 1 ? runs : await SortAmongAsync(runs, [], order, count);
    }

    private async Task<List<long>> FindInAsync(
        long experiment,
        SearchClause[] filter,
        SortKey[] order,
        int count
    )
    {
        var walked = order is [{ Field.Kind: not FieldKind.Attribute } first, ..] ? first : null;
        foreach (var clause in filter.Where(clause => clause.Field != walked?.Field))
        {
            if (await FindFewAsync(experiment, clause, count) is { } candidates)
                return await SortAmongAsync(candidates, filter, order, count);
        }

        // For the default order, this statement walks the index of start times.
        return (walked is null ? null : await WalkAsync(experiment, filter, order, count))
            ?? await SortAsync(
                sql => $"r.experiment = {sql.Bind(experiment)}",
                filter,
                order,
                count
            );
    }

    /// <summary>Returns the runs that match a clause, if an index finds them and they are few; otherwise null.</summary>
    private async Task<List<long>?> FindFewAsync(long experiment, SearchClause clause, int count)
    {
        var sql = new RunSql(dialect);
        if (
            clause is
            {
                Field: { Kind: FieldKind.Attribute, Key: "run_id" },
                Operator: SearchOperator.Equal or SearchOperator.In
            }
        )
        {
            var ids = clause.Operator == SearchOperator.In ? clause.List : [clause.Text];
            return await NumbersAsync(
                $"SELECT seq FROM oml_tracked_run WHERE {sql.In("id", ids)} AND experiment + 0 = {sql.Bind(experiment)}",
                sql
            );
        }

        if (
            clause
            is not (
                {
                    Field.Kind: FieldKind.Metric,
                    Operator: not (SearchOperator.NotEqual or SearchOperator.IsNull)
                }
                or { Field.Kind: FieldKind.Param or FieldKind.Tag, Operator: SearchOperator.Equal }
            )
        )
            return null;

        // Sorting m matches costs m lookups, and a walk over N runs costs count * N / m. The two are equal here for N = 50,000.
        var few = (int)Math.Sqrt(50_000.0 * count);
        var matches =
            $"SELECT v.run FROM {RunSql.TableOf(clause.Field)} v WHERE v.experiment = {sql.Bind(experiment)} AND {sql.IsField(clause.Field)} AND {sql.Indexed(clause)}";
        return await NumbersAsync($"{matches} LIMIT 1 OFFSET {few}", sql) is []
            ? await NumbersAsync(matches, sql)
            : null;
    }

    /// <summary>Finds runs in the order of the index of the first sort key. Returns null if the page ends among values too long for that index.</summary>
    private async Task<List<long>?> WalkAsync(
        long experiment,
        SearchClause[] filter,
        SortKey[] order,
        int count
    )
    {
        var field = order[0].Field;
        var isMetric = field.Kind == FieldKind.Metric;
        var rows = await ReadIndexAsync(experiment, filter, order[0], count);

        List<SearchClause> following = [];
        if (rows.Count == count)
        {
            // More runs may have the last value, and the other sort keys decide among them.
            var last = rows[^1].Value;
            if (last is string { Length: >= RunSql.IndexedLength })
                return null;

            rows.RemoveAll(row => row.Value.Equals(last));
            following.Add(
                new(field, SearchOperator.Equal)
                {
                    Text = last as string ?? "",
                    Number = last is long stored ? MetricValue.Decode(stored) : 0,
                }
            );
        }
        else
        {
            if (isMetric)
                following.Add(new(field, SearchOperator.Equal) { Number = double.NaN });
            if (
                filter.All(clause =>
                    clause.Field != field || clause.Operator == SearchOperator.IsNull
                )
            )
                following.Add(new(field, SearchOperator.IsNull));
        }

        var runs = await SortAmongAsync(rows.ConvertAll(row => row.Run), [], order, count);
        foreach (var group in following)
        {
            if (runs.Count < count)
                runs.AddRange(
                    await FindInAsync(
                        experiment,
                        [group, .. filter],
                        order[1..],
                        count - runs.Count
                    )
                );
        }
        return runs;
    }

    private Task<List<(long Run, object Value)>> ReadIndexAsync(
        long experiment,
        SearchClause[] filter,
        SortKey key,
        int count
    )
    {
        var sql = new RunSql(dialect);
        var value = RunSql.IndexedValue(key.Field);
        var own = filter.Where(clause => clause.Field == key.Field).ToList();
        var bounds = own.ConvertAll(sql.Indexed);
        if (key.Field.Kind == FieldKind.Metric)
            bounds.Add($"v.value < {MetricValue.NaN}");

        var text = $"""
            SELECT v.run, {value} FROM {RunSql.TableOf(key.Field)} v
            WHERE v.experiment = {sql.Bind(experiment)} AND {string.Join(
                " AND ",
                bounds.Prepend(sql.IsField(key.Field))
            )}
              AND (SELECT {sql.Where(
                view,
                filter.Except(own)
            )} FROM oml_tracked_run r WHERE r.seq = v.run)
            ORDER BY {value} {(key.IsAscending ? "ASC" : "DESC")} LIMIT {count}
            """;
        return connection.QueryAsync(
            text,
            row => (row.GetInt64(0), row.GetValue(1)),
            token,
            sql.Parameters
        );
    }

    private async Task<List<long>> SortAmongAsync(
        List<long> runs,
        IEnumerable<SearchClause> filter,
        IEnumerable<SortKey> order,
        int count
    ) => runs.Count == 0 ? [] : await SortAsync(sql => sql.In("r.seq", runs), filter, order, count);

    private Task<List<long>> SortAsync(
        Func<RunSql, string> source,
        IEnumerable<SearchClause> filter,
        IEnumerable<SortKey> order,
        int count
    )
    {
        var sql = new RunSql(dialect);
        return NumbersAsync(
            $"SELECT r.seq FROM oml_tracked_run r WHERE {source(sql)} AND {sql.Where(view, filter)} ORDER BY {sql.OrderBy(order)} LIMIT {count}",
            sql
        );
    }

    private Task<List<long>> NumbersAsync(string text, RunSql sql) =>
        connection.QueryAsync(text, row => row.GetInt64(0), token, sql.Parameters);
}
