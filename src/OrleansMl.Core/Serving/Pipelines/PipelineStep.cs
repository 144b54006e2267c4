using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A step definition. Its type determines which members apply.</summary>
internal sealed record PipelineStep : ModelCall
{
    [Key("The step's type.")]
    public StepType Type { get; init; }

    [Key("The step's name, unique in the pipeline.")]
    [Text(
        "a name of 1 to 64 ASCII letters, digits, '_' and '-', beginning with a letter, not 'inputs'",
        64,
        "^[A-Za-z][A-Za-z0-9_-]*$"
    )]
    public required string Name { get; init; }

    [Key(
        "A condition; the step runs only on rows that meet it.",
        Unset = "every row of the step's inputs"
    )]
    [Text("a condition", ConditionLength)]
    public string? When { get; init; }

    [Key(
        "Makes this step the 'else' branch of the step that you name here. The branch runs only on rows that fail that step's 'when' condition."
    )]
    [Text("a step's name", 64)]
    public string? Otherwise { get; init; }

    [Key(ModelText, For = "model", Required = true)]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public override ModelStepReference Model { get; init; }

    [Key(InputsText, For = "model", Unset = Unbound)]
    [Count(1, 1_000, Keys = "the model's inputs")]
    [Text(Value, ValueLength)]
    public override IReadOnlyDictionary<string, string>? Inputs { get; init; }

    [Key(
        "The models of the cascade, in the order in which they are tried. Put the cheapest first and the most reliable last.",
        For = "cascade",
        Required = true
    )]
    [Count(2, PipelineLimits.MaxMembers)]
    public IReadOnlyList<PipelineStage> Stages { get; init; } = [];

    [Key(
        "The outputs that every model in the cascade must provide. Each output must have the same type in all stages.",
        For = "cascade",
        Required = true
    )]
    [Count(1, 100)]
    [Text("an output's name", 200)]
    public IReadOnlyList<string> Outputs { get; init; } = [];

    [Key(
        "The values to combine, one per ensemble member. All must have the same datatype and shape.",
        For = "average vote",
        Required = true
    )]
    [Count(2, PipelineLimits.MaxMembers)]
    [Text(Value, ValueLength)]
    public IReadOnlyList<string> Of { get; init; } = [];

    [Key(
        "One weight per member, in the same order.",
        For = "average vote",
        Unset = "equal weights"
    )]
    [Count(2, PipelineLimits.MaxMembers)]
    [Range(0, 1e9, Above = true)]
    public IReadOnlyList<double>? Weights { get; init; }

    [Key(
        "The values to merge, in order of preference. For each row, the first available value is used.",
        For = "merge",
        Required = true
    )]
    [Count(2, PipelineLimits.MaxMembers)]
    [Text(Value, ValueLength)]
    public IReadOnlyList<string> FirstOf { get; init; } = [];

    [Key("The step's input value.", For = "softmax argmax threshold scale select", Required = true)]
    [Text(Value, ValueLength)]
    public string? Input { get; init; }

    [Key(
        "Labels to return instead of the column index. Give one label for each column of the input.",
        For = "argmax"
    )]
    [Count(1, PipelineLimits.MaxValues)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string>? Labels { get; init; }

    [Key(
        "The threshold: the smallest value that counts as true.",
        For = "threshold",
        Required = true
    )]
    [Range(-1e30, 1e30)]
    public double At { get; init; }

    [Key("The factor by which the input is multiplied before the offset is added.", For = "scale")]
    [Range(-1e30, 1e30)]
    public double Multiply { get; init; } = 1;

    [Key("Offset added after the multiplication.", For = "scale")]
    [Range(-1e30, 1e30)]
    public double Add { get; init; }

    [Key(
        "Zero-based indices of the columns to keep, in output order.",
        For = "select",
        Required = true
    )]
    [Count(1, PipelineLimits.MaxValues)]
    [Range(0, int.MaxValue)]
    public IReadOnlyList<int> Columns { get; init; } = [];

    [Key("The values' datatype.", For = "constant")]
    [Words("FP32", "FP64", "INT32", "INT64")]
    public string Datatype { get; init; } = "FP32";

    [Key(
        "The values to output. Every row gets the same values.",
        For = "constant",
        Required = true
    )]
    [Count(1, PipelineLimits.MaxValues)]
    [Range(-1e30, 1e30)]
    public IReadOnlyList<double> Values { get; init; } = [];

    /// <summary>The step's model calls.</summary>
    public IEnumerable<ModelCall> Calls =>
        Type switch
        {
            StepType.Model => [this],
            StepType.Cascade => Stages,
            _ => [],
        };
}
