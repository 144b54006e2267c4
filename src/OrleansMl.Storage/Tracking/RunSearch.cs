using System.Data.Common;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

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

    /// <summary>Returns all matching runs in the <see cref="ValueOrder"/> of the first sort key, which is a parameter or tag.</summary>
    public async Task<List<long>> SortByValueAsync(
        IReadOnlyList<long> experiments,
        IReadOnlyList<SearchClause> filter,
        IReadOnlyList<SortKey> order
    )
    {
        var sql = new RunSql(dialect);
        var value = sql.Lookup(order[0].Field, $"substr(v.value, 1, {RunSql.IndexedLength})");
        var rows = await connection.QueryAsync(
            $"SELECT r.seq, {value} FROM oml_tracked_run r WHERE {sql.In("r.experiment", experiments)} AND {sql.Where(view, filter)} ORDER BY {sql.OrderBy(order.Skip(1))}",
            row => (Run: row.GetInt64(0), Value: row.IsDBNull(1) ? null : row.GetString(1)),
            token,
            sql.Parameters
        );

        return
        [
            .. ValueOrder.Sort(rows, row => row.Value, order[0].IsAscending).Select(row => row.Run),
        ];
    }

    public async Task<long> CountAsync(
        IReadOnlyList<long> experiments,
        IReadOnlyList<SearchClause> filter
    )
    {
        var sql = new RunSql(dialect);
        var text =
            $"SELECT count(*) FROM oml_tracked_run r WHERE {sql.In("r.experiment", experiments)} AND {sql.Where(view, filter)}";
        return (await NumbersAsync(text, sql))[0];
    }

    private async Task<List<long>> FindInAsync(
        long experiment,
        SearchClause[] filter,
        SortKey[] order,
        int count
    )
    {
        var walked = order is [{ Field.Kind: not SearchFieldKind.Attribute } first, ..]
            ? first
            : null;
        if (
            await FindCandidatesAsync(
                experiment,
                [.. filter.Where(each => each.Field != walked?.Field)],
                count
            )
            is var (clause, candidates)
        )
            return await SortAmongAsync(candidates, filter.Except([clause]), order, count);

        // For the default order, this statement walks the index of start times.
        return (walked is null ? null : await WalkAsync(experiment, filter, order, count))
            ?? await SortAsync(
                sql => $"r.experiment = {sql.Bind(experiment)}",
                filter,
                order,
                count
            );
    }

    /// <summary>Returns the most selective indexed clause with its matches; null if all match too many runs to sort.</summary>
    private async Task<(SearchClause Clause, List<long> Runs)?> FindCandidatesAsync(
        long experiment,
        SearchClause[] clauses,
        int count
    )
    {
        // Sorting m matches costs m lookups, and a walk over N runs costs count * N / m. The two are equal here for N = 50,000.
        var fewest = (long)Math.Sqrt(50_000.0 * count);
        (SearchClause Clause, string Text, RunSql Sql)? best = null;
        foreach (var clause in clauses)
        {
            var sql = new RunSql(dialect);
            if (SelectMatches(experiment, clause, sql) is not { } text)
                continue;

            var matches = (
                await NumbersAsync(
                    Invariant($"SELECT count(*) FROM ({text} LIMIT {fewest}) AS matches"),
                    sql
                )
            )[0];
            if (matches < fewest)
            {
                fewest = matches;
                best = (clause, text, sql);
            }
            if (fewest <= count)
                break;
        }
        return best is { } chosen
            ? (chosen.Clause, await NumbersAsync(chosen.Text, chosen.Sql))
            : null;
    }

    /// <summary>Returns a query for the runs that match a clause; null if no index finds them.</summary>
    private static string? SelectMatches(long experiment, SearchClause clause, RunSql sql) =>
        clause switch
        {
            // The addition keeps the planner off the experiment's index.
            {
                Field: { Kind: SearchFieldKind.Attribute, Key: "run_id" },
                Operator: SearchOperator.Equal or SearchOperator.In
            } =>
                $"SELECT r.seq FROM oml_tracked_run r WHERE {sql.Condition(clause)} AND r.experiment + 0 = {sql.Bind(experiment)}",
            {
                Field.Kind: SearchFieldKind.Metric,
                Operator: not (SearchOperator.NotEqual or SearchOperator.IsNull)
            }
            or {
                Field.Kind: SearchFieldKind.Param or SearchFieldKind.Tag,
                Operator: SearchOperator.Equal
            } =>
                $"SELECT i.run FROM {RunSql.TableOf(clause.Field)} i WHERE i.experiment = {sql.Bind(experiment)} AND {sql.IsField(clause.Field, "i")} AND {sql.Indexed(clause)}",
            _ => null,
        };

    /// <summary>Finds runs in the order of the index of the first sort key. Returns null if the page ends among values too long for that index.</summary>
    private async Task<List<long>?> WalkAsync(
        long experiment,
        SearchClause[] filter,
        SortKey[] order,
        int count
    )
    {
        var field = order[0].Field;
        var isMetric = field.Kind == SearchFieldKind.Metric;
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
        var sql = new RunSql(dialect, "i.run");
        var value = RunSql.IndexedValue(key.Field);
        List<string> conditions =
        [
            $"i.experiment = {sql.Bind(experiment)}",
            sql.IsField(key.Field, "i"),
        ];
        if (key.Field.Kind == SearchFieldKind.Metric)
            conditions.Add($"i.value < {MetricValue.NaN}");

        // The run's own row is read last, for the runs that the other clauses leave.
        var byIsAttribute = filter.ToLookup(clause =>
            clause.Field.Kind == SearchFieldKind.Attribute
        );
        conditions.AddRange(
            byIsAttribute[false]
                .Select(clause =>
                    clause.Field == key.Field ? sql.Indexed(clause) : sql.Condition(clause)
                )
        );
        conditions.Add(
            $"(SELECT {sql.Where(view, byIsAttribute[true])} FROM oml_tracked_run r WHERE r.seq = i.run)"
        );

        var text = Invariant(
            $"SELECT i.run, {value} FROM {RunSql.TableOf(key.Field)} i WHERE {string.Join(" AND ", conditions)} ORDER BY {value} {(key.IsAscending ? "ASC" : "DESC")} LIMIT {count}"
        );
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
            Invariant(
                $"SELECT r.seq FROM oml_tracked_run r WHERE {source(sql)} AND {sql.Where(view, filter)} ORDER BY {sql.OrderBy(order)} LIMIT {count}"
            ),
            sql
        );
    }

    private Task<List<long>> NumbersAsync(string text, RunSql sql) =>
        connection.QueryAsync(text, row => row.GetInt64(0), token, sql.Parameters);
}
