using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Joins;

/// <summary>A view as a training set selects it.</summary>
/// <param name="Pins">The versions of the view and of its sources.</param>
/// <param name="Columns">The columns that it adds.</param>
internal sealed record SelectedView(
    ResolvedFeatureView View,
    IReadOnlyList<string> Pins,
    IReadOnlyList<DatasetColumn> Columns
)
{
    public FeatureOrigin Origin => Columns[0].Feature!;
}
