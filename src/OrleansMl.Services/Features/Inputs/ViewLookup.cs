using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>One view's part in a table's join.</summary>
/// <param name="Reader">Reads the view.</param>
/// <param name="Features">The columns that the reader returns.</param>
/// <param name="Keys">The places of the view's keys among the columns that the join reads.</param>
/// <param name="OwnTime">The place there of the rows' own event time; null: the view needs none, or the rows lack it.</param>
internal sealed record ViewLookup(
    IViewReader Reader,
    IReadOnlyList<DatasetColumn> Features,
    IReadOnlyList<int> Keys,
    int? OwnTime
)
{
    /// <summary>Returns the types of a view's keys in its table.</summary>
    public static IReadOnlyList<ColumnKind> KeyKindsOf(ResolvedFeatureView view) =>
        view.Of is { } source ? KeyKindsOf(source) : [.. view.Plan!.Keys.Select(key => key.Kind)];
}
