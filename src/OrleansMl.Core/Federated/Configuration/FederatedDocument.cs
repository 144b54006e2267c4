using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>
/// The definition of a federated job, YAML or JSON. What it refers to is looked up by whoever submits it, who then asks for the
/// spec by <see cref="Resolve"/>.
/// </summary>
public sealed record FederatedDocument : IUsesResources
{
    private readonly FederatedSpec _spec;

    private FederatedDocument(FederatedSpec spec) => _spec = spec;

    /// <summary>The job's name.</summary>
    public string Name => _spec.Name;

    /// <summary>The version that the first round begins with; an empty reference means its champion, else its newest. Null: the training configuration makes it.</summary>
    public ModelStepReference? Start { get; private init; }

    /// <summary>The training configuration that makes the first weights; null: <see cref="Start"/> names them.</summary>
    public string? Config => _spec.Model.Config;

    /// <summary>Where <see cref="Config"/> stands.</summary>
    public (int Line, int Column) ConfigPlace { get; private init; }

    /// <summary>The central dataset of the evaluation; null: there is none.</summary>
    public DatasetReference? Dataset { get; private init; }

    /// <summary>Reads a definition.</summary>
    /// <exception cref="InvalidInputException">Something is wrong; the message lists every error with line, column and key, a line each.</exception>
    public static FederatedDocument Parse(string text) =>
        TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToExceptionListingAll("federated job", errors);

    /// <summary>Reads a definition; false with every error, in the document's order, when something is wrong.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out FederatedDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            TrainingConfigLimits.Default,
            (FederatedContent content, DocumentReading reading) => Make(content, text, reading),
            out document,
            out errors
        );

    /// <summary>The spec, once what it refers to was found.</summary>
    /// <param name="start">The version behind <see cref="Start"/>.</param>
    /// <param name="dataset">The version behind <see cref="Dataset"/>.</param>
    /// <param name="submittedBy">Who asks.</param>
    public FederatedSpec Resolve(
        ModelVersionId? start,
        DatasetVersionId? dataset,
        string submittedBy
    ) =>
        _spec with
        {
            Model = _spec.Model with { Start = start },
            Evaluation = _spec.Evaluation is { } evaluation
                ? evaluation with
                {
                    Dataset = dataset,
                }
                : null,
            SubmittedBy = submittedBy,
        };

    private static FederatedDocument Make(
        FederatedContent content,
        string text,
        DocumentReading reading
    )
    {
        var (start, config) = (content.Model.Start, content.Model.Config);
        var made = config is null ? null : Read(config, reading);
        if (start is null == config is null)
            reading.ReportKey(
                "model",
                start is null ? "start" : "config",
                start is null
                    ? "expected a model version to start from, or a training configuration under 'config', got neither."
                    : "model.start already provides the initial weights; remove either 'start' or 'config'."
            );
        var spec = SpecOf(content, text, start?.Model ?? made?.Model ?? "", reading);
        var dataset = content.Evaluation?.Dataset;
        foreach (var problem in FederatedRules.Find(spec, dataset is not null))
            reading.ReportKey(problem.Key, problem.Message);
        return new FederatedDocument(spec)
        {
            Start = start,
            Dataset = dataset,
            ConfigPlace = reading.Places.GetValueOrDefault("model.config"),
        };
    }

    /// <summary>The spec; here stand the defaults that depend on other keys.</summary>
    private static FederatedSpec SpecOf(
        FederatedContent content,
        string text,
        string model,
        DocumentReading reading
    )
    {
        var (cohort, work) = (content.Cohort, content.Work);
        return new FederatedSpec
        {
            Config = text,
            Name = content.Name,
            Model = new FederatedModel
            {
                Config = content.Model.Config,
                RegisterAs = content.Model.RegisterAs ?? model,
                RegisterEvery = content.Model.RegisterEvery,
                Personal = content.Model.Personal,
                Clusters = content.Model.Clusters,
                Tuning = content.Model.ToJson(),
                Graph = content.Model.Graph,
            },
            Cohort = cohort with
            {
                Overprovision =
                    cohort.Selection is CohortSelection.Arrival || Says("cohort.overprovision")
                        ? cohort.Overprovision
                        : 1,
                Quorum = Says("cohort.quorum") ? cohort.Quorum : UsualQuorum(cohort.Size),
            },
            Work = work with
            {
                Epochs = work.Steps is null || Says("work.epochs") ? work.Epochs : null,
                Proximal =
                    content.Strategy.Type == FedAvg.ProximalType ? content.Strategy.Proximal : 0,
            },
            Strategy = content.Strategy.ToSpec(),
            Aggregation = new AggregationSpec
            {
                Rule = content.Aggregation.Rule,
                Parameters = Declarations.NumbersOf(content.Aggregation),
            },
            Update = content.Update,
            Screening = content.Screening,
            Privacy = content.Privacy,
            Secure = content.Secure,
            Evaluation = content.Evaluation is { } evaluation
                ? new FederatedEvaluationSpec
                {
                    Split = evaluation.Split,
                    Every = evaluation.Every,
                    DevicesEvery = evaluation.DevicesEvery,
                }
                : null,
            Stop = content.Stop with { FailWithoutDevices = Says("stop.failed_rounds") },
            Promotion = content.Promotion is { } promotion
                ? new PromotionSpec { Alias = promotion.Alias, When = promotion.When }
                : null,
            Durability = content.Durability,
            Seed = content.Seed,
        };

        bool Says(string key) => reading.Places.ContainsKey(key);
    }

    /// <summary>Four fifths of the size, rounded up, and at least 2 where there are so many.</summary>
    private static int UsualQuorum(int size) =>
        Math.Max(Math.Min(2, size), (int)((4L * size + 4) / 5));

    private static TrainingConfig? Read(string config, DocumentReading reading)
    {
        if (TrainingConfigParser.TryParse(config, out var training, out var errors))
            return training;
        foreach (var error in errors)
            reading.ReportKey("model", "config", $"in the training configuration, {error}");
        return null;
    }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        yield return ResourceUse.Store(ResourceKind.Model, _spec.Model.RegisterAs);
        if (Start is { } start)
            yield return ResourceUse.Read(ResourceKind.Model, start.Model);
        if (Dataset is { } dataset)
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset.Name);

        if (Config is null || !TrainingConfigParser.TryParse(Config, out var training, out _))
            yield break;
        foreach (var use in training.GetUses())
            yield return use;
    }
}
