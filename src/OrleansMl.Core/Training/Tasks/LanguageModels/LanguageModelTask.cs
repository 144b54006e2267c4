using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.LanguageModels;

/// <summary>Predicts the next tokens of a text.</summary>
internal sealed class LanguageModelTask : GraphTask
{
    public override FeatureType Type => FeatureType.CausalLm;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [MetricInfo.Error(MetricNames.Perplexity, "perplexity", min: 1)];

    public override string Score => MetricNames.Loss;

    internal override bool Recognizes(ModelSignature signature) =>
        signature
            is {
                Inputs: [{ Preprocessed: true }],
                Outputs: [{ Name: LanguageModelInfo.Output }, ..]
            };

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new LanguageModelEvaluator();

    // Any other text column is more likely an ID or a source than a prompt.
    internal override List<DatasetColumn> ChooseInputs(
        List<DatasetColumn> available,
        DatasetManifest dataset,
        OutputFeatureConfig output,
        ModelSignature start
    ) =>
        [
            .. available
                .Where(column => column.Name == "prompt")
                .Concat(dataset.Schema.Where(column => column.Name == output.Column))
                .Where(column => column.Kind is ColumnKind.Text)
                .Take(1),
        ];

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        CausalLanguageModeling.Plan(request);
}
