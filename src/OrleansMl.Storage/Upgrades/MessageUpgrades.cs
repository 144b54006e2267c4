using System.Text.Json.Nodes;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Storage.Upgrades;

/// <summary>
/// For the rolling upgrade only. A silo of the previous release sends documents as their users wrote them, so they need the same
/// <see cref="DocumentUpgrade"/> as stored ones.
/// </summary>
public static class MessageUpgrades
{
    /// <summary>Returns the function that gives a message today's keys, or null if the message has no document.</summary>
    public static Func<object>? Find(object? message) =>
        message switch
        {
            WorkSpec spec => () => Upgrade(spec),
            WorkSnapshot { Phase: not WorkPhase.Succeeded } task => () =>
                task with
                {
                    Spec = Upgrade(task.Spec),
                },
            WorkStart start => () => Upgrade(start),
            TrainingRunSpec spec => () => Upgrade(spec),
            TrainingRunSnapshot run => () => run with { Spec = Upgrade(run.Spec) },
            AttemptAssignment attempt => () => attempt with { Spec = Upgrade(attempt.Spec) },
            ModelRegistration version => () => version with { Lineage = Upgrade(version.Lineage) },
            ModelVersionSnapshot version => () =>
                version with
                {
                    Lineage = Upgrade(version.Lineage),
                },
            FederatedSpec spec => () => Upgrade(spec),
            FederatedJobSnapshot job => () => job with { Spec = Upgrade(job.Spec) },
            FeatureViewSnapshot view => () =>
                view with
                {
                    Document = DocumentUpgrade.OfFeatureView(view.Document),
                },
            FlowSnapshot flow => () =>
                flow with
                {
                    Document = DocumentUpgrade.OfFlowKeys(flow.Document),
                },
            DatasetSnapshot { Expectations: { } text } dataset => () =>
                dataset with
                {
                    Expectations = DocumentUpgrade.OfExpectations(text),
                },
            _ => null,
        };

    private static WorkSpec Upgrade(WorkSpec spec) =>
        spec with
        {
            Document = UpgradeTask(spec.Kind, spec.Document, checkpoint: null).Document,
        };

    private static WorkStart Upgrade(WorkStart start)
    {
        var (document, checkpoint) = UpgradeTask(start.Kind, start.Document, start.Checkpoint);
        return start with { Document = document, Checkpoint = checkpoint };
    }

    private static (string Document, string? Checkpoint) UpgradeTask(
        string kind,
        string document,
        string? checkpoint
    )
    {
        var spec = new JsonObject { ["kind"] = kind, ["document"] = document };
        var task = new JsonObject { ["spec"] = spec, ["checkpoint"] = checkpoint };
        DocumentStateUpgrades.OfTask(task);
        return ((string)spec["document"]!, (string?)task["checkpoint"]);
    }

    private static TrainingRunSpec Upgrade(TrainingRunSpec spec)
    {
        var config = DocumentUpgrade.OfTraining(spec.Config);
        return spec with
        {
            Config = config,
            OriginalConfig = config == spec.Config ? spec.OriginalConfig : spec.Config,
            SubmittedConfig = UpgradeTraining(spec.SubmittedConfig),
        };
    }

    private static ModelLineage Upgrade(ModelLineage lineage) =>
        lineage with
        {
            Config = UpgradeTraining(lineage.Config),
        };

    private static FederatedSpec Upgrade(FederatedSpec spec) =>
        spec with
        {
            Config = DocumentUpgrade.OfFederatedJob(spec.Config),
            Model = spec.Model with { Config = UpgradeTraining(spec.Model.Config) },
        };

    private static string? UpgradeTraining(string? config) =>
        config is null ? null : DocumentUpgrade.OfTraining(config);
}
