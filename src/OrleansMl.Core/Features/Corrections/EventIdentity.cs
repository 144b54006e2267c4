using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Expressions;

namespace OrleansMl.Core.Features.Corrections;

/// <summary>The columns that distinguish a correction of an event from another event of the same key.</summary>
/// <param name="Rule">How rows with the same identity replace each other.</param>
/// <param name="Columns">The columns of the identity; an inferred one begins with the event time.</param>
public sealed record EventIdentity(CorrectionRule Rule, IReadOnlyList<DatasetColumn> Columns)
{
    private static readonly EventIdentity None = new(CorrectionRule.None, []);

    /// <summary>Finds the identity of a view's events.</summary>
    /// <param name="table">The table's name, for errors.</param>
    /// <param name="schema">The table's columns.</param>
    /// <param name="values">The columns and expressions that the view's features read.</param>
    /// <exception cref="InvalidInputException">A column of <c>event_id</c> is missing or holds images or vectors.</exception>
    internal static EventIdentity Of(
        FeatureViewDocument view,
        string table,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<RowExpression> values
    )
    {
        if (view.EventId.Count > 0)
            return new(
                CorrectionRule.Declared,
                [.. view.EventId.Select(name => IdColumn(table, schema, name))]
            );

        // Two orders of one day look like an order and its correction, so only the view can say which they are.
        if (view.Corrections is not true)
            return None;

        // A topic's publication times differ for any two events, so only an explicit available_at marks a row as a later revision.
        var time = view.Time ?? FeatureColumns.Published;
        if (view.Known is null || view.Known == time)
            return None;

        // The newest row wins anyway.
        if (
            view.Where is null
            && view.Features.All(feature => feature.Take is FeatureAggregation.Last)
        )
            return None;

        // A correction changes what the view reads, and often a measurement, flag or timestamp too. Names and ids stay the same.
        var read = values
            .Select(value => value.Sql)
            .Append(view.Where ?? "")
            .SelectMany(sql => ColumnMentions.In(sql, schema))
            .ToHashSet();
        var identifying = schema.Where(column =>
            column.Kind is ColumnKind.Text or ColumnKind.Integer
            && !view.Keys.Contains(column.Name)
            && !read.Contains(column)
        );
        return new(
            CorrectionRule.Inferred,
            [FeatureColumns.Find(table, schema, time), .. identifying]
        );
    }

    private static DatasetColumn IdColumn(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    )
    {
        var column = FeatureColumns.Find(table, schema, name);
        return FeatureColumns.Holds(column.Kind)
            ? column
            : throw new InvalidInputException(
                $"event_id: column '{name}' of {table} holds {FeatureColumns.Describe(column.Kind)}; expected strings, numbers or dates."
            );
    }
}
