using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Reports.Tasks;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Reports;

/// <summary>The rows to draw for a report on a named task.</summary>
/// <param name="Features">The columns that the model reads.</param>
internal sealed record TaskSample(
    string Split,
    IReadOnlyList<DatasetColumn> Features,
    TaskColumns Columns
)
{
    /// <summary>Joins the features; null if they are all columns of the dataset.</summary>
    public RowInputs? Inputs { get; init; }

    /// <summary>A lower limit than that of other reports, for slow models.</summary>
    public required int MaxRows { get; init; }
}
