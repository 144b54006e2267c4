namespace OrleansMl.Core.Serving.Pipelines.Conditions;

/// <summary>A pipeline value referenced by a condition.</summary>
/// <param name="Slot">The value's index in the plan.</param>
internal readonly record struct ConditionOperand(int Slot, PipelineValueType Type);
