using OrleansMl.Contracts.Models;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Entities;

/// <summary>Finds labeled spans in a text.</summary>
internal sealed class TokenClassificationTask : GraphTask
{
    public override FeatureType Type => FeatureType.TokenClassification;

    public override IReadOnlyList<MetricInfo> Metrics { get; } =
    [
        EntityEvaluator.F1,
        new(MetricNames.EntityPrecision, "entity precision"),
        new(MetricNames.EntityRecall, "entity recall"),
    ];

    internal override TaskEvaluator CreateEvaluator(ModelSignature signature) =>
        new EntityEvaluator();

    internal override bool Recognizes(ModelSignature signature) =>
        signature
            is {
                Inputs: [{ Preprocessed: true }],
                Outputs: [{ Name: SpanOutput.Entities, Datatype: "BYTES" }]
            };

    internal override PlannedObjective? Plan(TrainingConfig config, ObjectiveRequest request) =>
        TokenClassificationPlanner.Plan(request);
}
