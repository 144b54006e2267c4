namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A value of a pipeline.</summary>
/// <param name="Slot">The value's index in the plan.</param>
/// <param name="Name">The name used in pipeline documents.</param>
/// <param name="Rows">The rows for which the value is defined.</param>
/// <param name="Producer">The index of the producing node; −1 for a request input.</param>
internal sealed record PlannedValue(
    int Slot,
    string Name,
    PipelineValueType Type,
    RowSet Rows,
    int Producer
);
