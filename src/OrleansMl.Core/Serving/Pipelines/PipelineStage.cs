using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A stage of a cascade.</summary>
internal sealed record PipelineStage : ModelCall
{
    [Key(ModelText, Required = true)]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public override ModelStepReference Model { get; init; }

    [Key(InputsText, Unset = Unbound)]
    [Count(1, 1_000, Keys = "the model's inputs")]
    [Text(Value, ValueLength)]
    public override IReadOnlyDictionary<string, string>? Inputs { get; init; }

    [Key(
        "Rows that meet this condition use this stage's prediction; the others pass to the next stage. Required on every stage but the last."
    )]
    [Text("a condition", ConditionLength)]
    public string? Accept { get; init; }
}
