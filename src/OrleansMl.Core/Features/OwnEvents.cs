using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features;

/// <summary>Recognizes training rows that are themselves events of a view, whose features would contain each row's own label.</summary>
public static class OwnEvents
{
    /// <summary>Finds the value of <see cref="FeatureOrigin.OwnEventTime"/> for a join.</summary>
    /// <param name="view">The view's version, for errors.</param>
    /// <param name="plan">The view's plan.</param>
    /// <param name="table">The view's dataset.</param>
    /// <param name="rows">The dataset that the features are joined to.</param>
    /// <param name="time">The time column of <paramref name="rows"/>.</param>
    /// <exception cref="InvalidInputException">The view is a static table of the same dataset, so no row can be left out.</exception>
    public static string? FindTimeColumn(
        string view,
        FeatureViewPlan plan,
        DatasetManifest table,
        DatasetManifest rows,
        string? time
    )
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(rows);
        var isSameDataset = table.Id.Name == rows.Id.Name;
        if (plan.Time is null)
            return isSameDataset
                ? throw new InvalidInputException(
                    $"Feature view {view} is a static table (it has no time column). A static view cannot be joined to its own source dataset '{table.Id.Name}'. The join would leak each row's own label into its features. Add 'time: COLUMN' to the view, so that each row's features come only from earlier rows."
                )
                : null;

        var names = rows.Schema.Select(column => column.Name).ToHashSet();
        var values = table
            .Schema.Except([.. plan.Keys, plan.Time])
            .Where(column => column.Name != FeatureColumns.Published)
            .ToList();
        var isCopy = values.Count > 0 && values.TrueForAll(column => names.Contains(column.Name));
        if (!isSameDataset && !isCopy && !AggregatesColumnsOf(names, plan))
            return null;

        var hasEventTime = rows.Schema.Any(column =>
            column.Name == plan.Time.Name && column.Kind is ColumnKind.Date
        );
        return hasEventTime ? plan.Time.Name : time;
    }

    // An extract of the view's table, such as its labeled rows, has another name but the aggregated column.
    private static bool AggregatesColumnsOf(HashSet<string> rowColumns, FeatureViewPlan plan)
    {
        foreach (
            var feature in plan.Reader.Features.Where(f => f.Take is not FeatureAggregation.Last)
        )
        {
            var read = ColumnMentions
                .In(plan.Values[feature.Value].Sql, plan.Columns)
                .Except([.. plan.Keys, plan.Time!])
                .ToList();
            if (read.Count > 0 && read.TrueForAll(column => rowColumns.Contains(column.Name)))
                return true;
        }
        return false;
    }
}
