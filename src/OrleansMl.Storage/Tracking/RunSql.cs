using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Storage.Tracking;

/// <summary>
/// Builds one search statement over the runs <c>r</c>, and collects its parameters. Metrics, parameters and tags are read by scalar
/// subqueries, which neither database turns into joins, so the statement alone decides which index drives it.
/// </summary>
/// <param name="dialect">The database's SQL.</param>
/// <param name="run">The expression for the run's sequence number.</param>
internal sealed class RunSql(TrackingDialect dialect, string run = "r.seq")
{
    /// <summary>The number of characters of a parameter or tag that the search index holds.</summary>
    public const int IndexedLength = 200;

    private readonly List<(string, object?)> _parameters = [];

    public (string, object?)[] Parameters => [.. _parameters];

    /// <summary>Returns the table that holds a metric, parameter or tag.</summary>
    public static string TableOf(SearchField field) =>
        field.Kind == SearchFieldKind.Metric ? "oml_run_metric" : "oml_run_value";

    /// <summary>Returns the expression by which the search index sorts the rows <c>i</c> of a field.</summary>
    public static string IndexedValue(SearchField field) =>
        field.Kind == SearchFieldKind.Metric ? "i.value" : $"substr(i.value, 1, {IndexedLength})";

    public string Bind(object value)
    {
        var name = $"p{_parameters.Count}";
        _parameters.Add((name, value));
        return $"@{name}";
    }

    public string In<T>(string column, IEnumerable<T> values) =>
        dialect.In(column, Bind(dialect.List(values)));

    /// <summary>Returns the condition that selects a field's rows in its table.</summary>
    public string IsField(SearchField field, string table) =>
        field.Kind switch
        {
            SearchFieldKind.Metric => $"{table}.key = {Bind(field.Key)}",
            SearchFieldKind.Param =>
                $"{table}.kind = {RunRows.ParamKind} AND {table}.key = {Bind(field.Key)}",
            _ => $"{table}.kind = {RunRows.TagKind} AND {table}.key = {Bind(field.Key)}",
        };

    /// <summary>Returns a clause as a condition on its field's rows <c>i</c> that the search index can serve.</summary>
    public string Indexed(SearchClause clause)
    {
        var exact = Compare("i.value", clause);
        return clause is { Field.Kind: not SearchFieldKind.Metric, Operator: SearchOperator.Equal }
            ? $"{IndexedValue(clause.Field)} = {Bind(string.Concat(clause.Text.EnumerateRunes().Take(IndexedLength)))} AND {exact}"
            : exact;
    }

    public string Where(LifecycleView view, IEnumerable<SearchClause> clauses)
    {
        // coalesce keeps the planner off the index of deleted runs, which spans all experiments.
        var lifecycle = view switch
        {
            LifecycleView.ActiveOnly => "r.deleted_at IS NULL",
            LifecycleView.DeletedOnly => "coalesce(r.deleted_at, 0) > 0",
            _ => "coalesce(r.deleted_at, 1) > 0",
        };
        return string.Join(" AND ", clauses.Select(Condition).Prepend(lifecycle));
    }

    public string Condition(SearchClause clause) =>
        clause switch
        {
            { Field.Kind: SearchFieldKind.Attribute } => Compare(Column(clause.Field), clause),
            { Field.Kind: SearchFieldKind.Dataset } =>
                $"(SELECT 1 FROM oml_run_dataset v WHERE v.run = {run} AND {Compare(DatasetColumn(clause.Field), clause)} LIMIT 1) IS NOT NULL",
            { Operator: SearchOperator.IsNull } => $"{Lookup(clause.Field, "1")} IS NULL",
            { Operator: SearchOperator.IsNotNull } => $"{Lookup(clause.Field, "1")} IS NOT NULL",
            _ => Lookup(clause.Field, Compare("v.value", clause)),
        };

    public string OrderBy(IEnumerable<SortKey> keys)
    {
        var terms = keys.Select(Term).ToList();
        if (!terms.Exists(term => term.StartsWith("r.start_time", StringComparison.Ordinal)))
            terms.Add("r.start_time DESC");
        return string.Join(", ", terms.Append("r.id"));
    }

    /// <summary>Returns a subquery for an expression over the row <c>v</c> of a run's metric, parameter or tag.</summary>
    public string Lookup(SearchField field, string expression) =>
        $"(SELECT {expression} FROM {TableOf(field)} v WHERE v.run = {run} AND {IsField(field, "v")})";

    private static string Column(SearchField field) =>
        field.Key switch
        {
            "run_id" => "r.id",
            "run_name" => "r.name",
            "user_id" or "status" or "artifact_uri" or "start_time" or "end_time" =>
                $"r.{field.Key}",
            _ => throw new ArgumentException(
                $"Runs have no attribute '{field.Key}'.",
                nameof(field)
            ),
        };

    private static string DatasetColumn(SearchField field) =>
        field.Key is "name" or "digest" or "context"
            ? $"v.{field.Key}"
            : throw new ArgumentException(
                $"Datasets have no attribute '{field.Key}'.",
                nameof(field)
            );

    private string Term(SortKey key)
    {
        var direction = key.IsAscending ? "ASC" : "DESC";
        return key.Field switch
        {
            { Kind: SearchFieldKind.Attribute, Key: "start_time" } => $"r.start_time {direction}",
            { Kind: SearchFieldKind.Attribute } => $"{Column(key.Field)} {direction} NULLS LAST",
            { Kind: SearchFieldKind.Metric } when !key.IsAscending =>
                $"{Lookup(key.Field, $"CASE WHEN v.value = {MetricValue.NaN} THEN v.value ELSE -v.value END")} ASC NULLS LAST",
            _ => $"{Lookup(key.Field, "v.value")} {direction} NULLS LAST",
        };
    }

    private string Compare(string column, SearchClause clause)
    {
        var exceptNaN =
            clause.Field.Kind == SearchFieldKind.Metric ? $" AND {column} < {MetricValue.NaN}" : "";
        return clause.Operator switch
        {
            SearchOperator.Equal => $"{column} = {Operand(clause)}",
            SearchOperator.NotEqual => $"{column} <> {Operand(clause)}",
            SearchOperator.Less => $"{column} < {Operand(clause)}",
            SearchOperator.LessOrEqual => $"{column} <= {Operand(clause)}",
            SearchOperator.Greater => $"{column} > {Operand(clause)}{exceptNaN}",
            SearchOperator.GreaterOrEqual => $"{column} >= {Operand(clause)}{exceptNaN}",
            SearchOperator.In => In(column, clause.List),
            SearchOperator.NotIn => $"NOT ({In(column, clause.List)})",
            SearchOperator.IsNull => $"{column} IS NULL",
            SearchOperator.IsNotNull => $"{column} IS NOT NULL",
            _ => Like(column, clause),
        };
    }

    private string Like(string column, SearchClause clause)
    {
        var (comparator, pattern) =
            clause.Operator == SearchOperator.Contains
                ? dialect.Contains(clause.Text)
                : dialect.Like(clause.Text, clause.Operator == SearchOperator.LikeIgnoringCase);
        return $"{column} {comparator} {Bind(pattern)}";
    }

    private string Operand(SearchClause clause)
    {
        if (clause.Field.Kind == SearchFieldKind.Metric)
            return Bind(MetricValue.Encode(clause.Number));
        if (!SearchGrammar.Runs.IsNumeric(clause.Field))
            return Bind(clause.Text);

        // PostgreSQL uses an index of integers only for an integer.
        return double.IsInteger(clause.Number) ? Bind((long)clause.Number) : Bind(clause.Number);
    }
}
