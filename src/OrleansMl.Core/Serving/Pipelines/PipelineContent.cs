using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>The keys of a pipeline's document.</summary>
internal sealed record PipelineContent
{
    [Key("A description of the pipeline.")]
    [Text("a string of 1 to 2000 characters", 2_000)]
    public string? Description { get; init; }

    [Key("The pipeline's inputs.", Unset = "inferred from the models that use them")]
    [Count(1, 1_000)]
    public IReadOnlyDictionary<string, PipelineInput> Inputs { get; init; } =
        new Dictionary<string, PipelineInput>();

    [Key("The steps, in any order.")]
    [Count(1, PipelineLimits.MaxSteps)]
    public required IReadOnlyList<PipelineStep> Steps { get; init; }

    [Key(
        "The pipeline's outputs. Each entry maps an output name to a step's output or a pipeline input."
    )]
    [Count(1, 100)]
    [Text("a value reference (step.output or inputs.name)", 500)]
    public required IReadOnlyDictionary<string, string> Outputs { get; init; }

    [Key(
        "The kind of prediction that the pipeline makes, such as classification.",
        Unset = "the task of the pipeline's models, if all have the same"
    )]
    [Words("classification", "binary", "regression", "unknown")]
    public string? Task { get; init; }

    [Key(
        "The class labels, in the order of the class indexes.",
        Unset = "the labels that the pipeline's models use, if all use the same"
    )]
    [Count(1, PipelineLimits.MaxValues)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string>? ClassLabels { get; init; }
}
