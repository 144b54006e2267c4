using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>Lists the resources that wire records name. These records cannot implement <see cref="IUsesResources"/> themselves.</summary>
public static class ResourceUses
{
    /// <summary>Lists what an attempt of a training run uses.</summary>
    public static IEnumerable<ResourceUse> Of(TrainingRunSpec run)
    {
        yield return ResourceUse.Store(ResourceKind.Model, run.Model);
        yield return ResourceUse.Read(ResourceKind.Dataset, run.Dataset.Name);
        if (run.Start is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Version.Name);
        foreach (var encoder in run.Encoders ?? [])
            yield return ResourceUse.Read(ResourceKind.Model, encoder.Version.Name);
        if (run.Topic is { } topic)
            yield return ResourceUse.Read(ResourceKind.Topic, topic);
    }

    /// <summary>Lists what a request to score a dataset uses.</summary>
    public static IEnumerable<ResourceUse> Of(BatchScoringRequest batch) =>
        OfScoring(batch.Model, batch.Dataset, batch.Output);

    /// <summary>Lists what a scoring job uses.</summary>
    public static IEnumerable<ResourceUse> Of(InferenceJobSpec job) =>
        OfScoring(job.Model.Name, job.Dataset?.Name, job.Output);

    /// <summary>Lists what a subscription uses, apart from the topic that it belongs to.</summary>
    public static IEnumerable<ResourceUse> Of(SubscriptionSpec subscription)
    {
        yield return ResourceUse.Change(ResourceKind.Topic, subscription.Output);
        yield return ResourceUse.Read(ResourceKind.Model, subscription.Model);
    }

    /// <summary>Lists what a learner uses, apart from the topic that it belongs to.</summary>
    public static IEnumerable<ResourceUse> Of(LearnerSpec learner)
    {
        if (learner.Anomalies?.Output is { } output)
            yield return ResourceUse.Change(ResourceKind.Topic, output);
        if (learner.Model is { } model)
            yield return ResourceUse.Read(ResourceKind.Model, model);
    }

    /// <summary>Lists what the monitoring of a model uses.</summary>
    public static IEnumerable<ResourceUse> Of(string model, WatchPolicy? watch)
    {
        if (watch?.Payloads is { } payloads)
            yield return ResourceUse.Store(
                ResourceKind.Dataset,
                payloads.Dataset ?? RequestLogOf(model)
            );
        if (watch?.Reference is { } reference)
            yield return ResourceUse.Read(ResourceKind.Dataset, reference.Name);
    }

    /// <summary>Returns the name of the dataset that logs a model's requests, unless its policy names another.</summary>
    public static string RequestLogOf(string model) => $"{model}-payloads";

    /// <summary>Lists what a federated job uses.</summary>
    public static IEnumerable<ResourceUse> Of(FederatedSpec job)
    {
        yield return ResourceUse.Store(ResourceKind.Model, job.Model.RegisterAs);
        if (job.Model.Start is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Name);
        if (job.Evaluation?.CompareWith is { } compared)
            yield return ResourceUse.Read(ResourceKind.Model, compared.Name);
        if (job.Statistics?.Dataset is { } created)
            yield return ResourceUse.Store(ResourceKind.Dataset, created);
        if (job.Evaluation?.Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset.Name);
    }

    private static IEnumerable<ResourceUse> OfScoring(string model, string? dataset, string? output)
    {
        if (output is not null)
            yield return ResourceUse.Store(ResourceKind.Dataset, output);
        if (dataset is not null)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
        yield return ResourceUse.Read(ResourceKind.Model, model);
    }
}
