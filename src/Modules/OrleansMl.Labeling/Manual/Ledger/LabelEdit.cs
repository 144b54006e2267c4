using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>A validated change to a row's manual labels.</summary>
/// <param name="Row">The row.</param>
/// <param name="Annotator">The person whose label it is.</param>
/// <param name="Action">The kind of change.</param>
/// <param name="Label">The class; null for actions that have none.</param>
public readonly record struct LabelEdit(
    RowId Row,
    string Annotator,
    LabelAction Action,
    string? Label
);
