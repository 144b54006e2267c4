using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Counts the rows of a join with one view by what they found. Not thread-safe.</summary>
internal sealed class JoinCounts
{
    public long Known { get; set; }

    public long Unseen { get; set; }

    public long Outdated { get; set; }

    /// <summary>Rows whose key the view lacks; counted only if <see cref="FindMixedKey"/> finds a key.</summary>
    public long UnknownKeys { get; set; }

    /// <summary>Finds a key that holds integers on one side of a join and strings on the other; null if there is none.</summary>
    public static (DatasetColumn InRows, DatasetColumn InView)? FindMixedKey(
        FeatureViewPlan plan,
        FeatureOrigin origin,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        foreach (var (name, inView) in origin.Keys.Zip(plan.Keys))
        {
            var inRows = schema.First(column => column.Name == name);
            if (
                (inRows.Kind, inView.Kind)
                is
                    (ColumnKind.Integer, ColumnKind.Text)
                    or
                    (ColumnKind.Text, ColumnKind.Integer)
            )
                return (inRows, inView);
        }
        return null;
    }

    public void Add(FeatureStatus status)
    {
        if (status is FeatureStatus.Known)
            Known++;
        else if (status is FeatureStatus.Outdated)
            Outdated++;
        else
            Unseen++;
    }

    public void Add(JoinCounts other)
    {
        Known += other.Known;
        Unseen += other.Unseen;
        Outdated += other.Outdated;
        UnknownKeys += other.UnknownKeys;
    }

    /// <summary>Summarizes the join.</summary>
    /// <param name="view">The view that reads the table.</param>
    /// <param name="columns">The added columns.</param>
    /// <param name="schema">The rows' own columns.</param>
    public string Describe(
        ResolvedFeatureView view,
        IReadOnlyList<DatasetColumn> columns,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var origin = columns[0].Feature!;
        var why = view.IsTimed
            ? "have no value available at their timestamp"
            : "have a key that is not in the table";
        var note =
            $"View {view.Id} (dataset {view.Table!.Id}): {Share(Known)} of the rows have values"
            + (Unseen > 0 ? $", {Share(Unseen)} {why}" : "")
            + (Outdated > 0 ? $", {Share(Outdated)} have only expired values" : "")
            + ".";
        if (UnknownKeys > 0 && FindMixedKey(view.Plan!, origin, schema) is var (inRows, inView))
            note +=
                $" Warning: the key '{inRows.Name}' holds {FeatureColumns.Describe(inRows.Kind)} in these rows but {FeatureColumns.Describe(inView.Kind)} in the view. For {Share(UnknownKeys)} of the rows, the view has no matching key. The integers may have lost leading zeros (007 became 7), so rows may get missing or wrong features. Import both key columns as text (--column {inRows.Name}=text), from files that still have the zeros.";
        if (Unseen + Outdated > 0 && columns.Any(each => each.Kind is ColumnKind.Vector))
            note += " Missing vectors are filled with zeros.";
        if (origin.OwnEventTime is { } column)
            note +=
                $" The feature view appears to be computed from the same rows that it is joined to. To prevent leakage, each row sees only events before its own timestamp in column '{column}'.";
        return note;
    }

    // A few rows must not be rounded to none or to all.
    private string Share(long rows)
    {
        var all = Math.Max(1, Known + Unseen + Outdated);
        return rows == 0 || rows == all
            ? $"{100 * rows / all} %"
            : $"{Math.Clamp(Math.Round(100.0 * rows / all, 1), 0.1, 99.9)} %";
    }
}
