using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>A federated job's definition in YAML or JSON. The submitter looks up its references and then calls <see cref="Resolve"/> to get the spec.</summary>
public sealed record FederatedDocument : IUsesResources
{
    private readonly FederatedSpec _spec;

    private FederatedDocument(
        FederatedSpec spec,
        IReadOnlyDictionary<string, (int Line, int Column)> places
    )
    {
        _spec = spec;
        Places = places;
    }

    private IReadOnlyDictionary<string, (int Line, int Column)> Places { get; }

    /// <summary>Whether the definition turns secure aggregation on or off.</summary>
    public bool NamesSecure => Places.ContainsKey("secure");

    /// <summary>The job's name.</summary>
    public string Name => _spec.Name;

    /// <summary>The initial model version. An empty reference means the champion, or else the newest version. Null if the training configuration creates the model.</summary>
    public ModelStepReference? Start { get; private init; }

    /// <summary>The training configuration that creates the initial weights, or null if <see cref="Start"/> supplies them.</summary>
    public string? Config => _spec.Model.Config;

    /// <summary>The source position of <see cref="Config"/>.</summary>
    public (int Line, int Column) ConfigPlace { get; private init; }

    /// <summary>The central evaluation dataset, or null if there is none.</summary>
    public DatasetReference? Dataset { get; private init; }

    /// <summary>The version that devices score in addition to the job's model, or null.</summary>
    public ModelStepReference? CompareWith { get; private init; }

    /// <summary>Whether the job creates a dataset from its statistics, which <see cref="Config"/> may read.</summary>
    public bool CreatesDataset => _spec.Statistics?.Dataset is not null;

    /// <summary>Whether the definition has a key under <c>strategy</c>.</summary>
    public bool NamesStrategy { get; private init; }

    /// <summary>Whether the definition sets the devices' learning rate.</summary>
    public bool NamesLearningRate { get; private init; }

    /// <summary>The keys of the definition that the strategy <c>newton</c> would set itself.</summary>
    internal IReadOnlyList<FederatedProblem> NewtonProblems =>
        [.. NewtonRules.FindOwnKeys(Places.ContainsKey)];

    /// <summary>Reads a definition.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid. The message lists each error on its own line, with line, column and key.</exception>
    public static FederatedDocument Parse(string text) =>
        TryParse(text, out var document, out var errors)
            ? document
            : throw DocumentError.ToExceptionListingAll("federated job", errors);

    /// <summary>Parses a definition, or returns false with all errors in document order.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out FederatedDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            TrainingConfigLimits.Default,
            (FederatedContent content, DocumentParseContext reading) =>
                Make(content, text, reading),
            out document,
            out errors
        );

    /// <summary>Builds the spec from resolved references.</summary>
    /// <param name="start">The version that <see cref="Start"/> resolves to.</param>
    /// <param name="dataset">The version that <see cref="Dataset"/> resolves to.</param>
    public FederatedSpec Resolve(
        ModelVersionId? start,
        DatasetVersionId? dataset,
        string submittedBy,
        ModelVersionId? compareWith = null
    ) =>
        _spec with
        {
            Model = _spec.Model with { Start = start },
            Evaluation = _spec.Evaluation is { } evaluation
                ? evaluation with
                {
                    Dataset = dataset,
                    CompareWith = compareWith,
                }
                : null,
            SubmittedBy = submittedBy,
        };

    /// <summary>Reports problems that arise only once the defaults of a new job are applied, each at its key or section.</summary>
    /// <exception cref="InvalidInputException">There is a problem.</exception>
    internal void Reject(IEnumerable<FederatedProblem> problems)
    {
        List<DocumentError> errors = [];
        foreach (var problem in problems)
        {
            var section = Places.GetValueOrDefault(problem.Key.Split('.')[0], (1, 1));
            var (line, column) = Places.GetValueOrDefault(problem.Key, section);
            errors.Add(new(line, column, problem.Key, problem.Message));
        }

        if (errors.Count > 0)
            throw DocumentError.ToException("federated job", errors);
    }

    private static FederatedDocument Make(
        FederatedContent content,
        string text,
        DocumentParseContext reading
    )
    {
        var start = content.Model?.Start;
        var config = content.Model?.Config;
        var made = config is null ? null : Read(config, reading);
        var features = content.Model?.ToFeatures();
        if (content.Model is null && content.Statistics is null)
            reading.ReportKey(
                "model",
                "expected the model to train, or 'statistics' to collect, got neither."
            );
        else if (content.Model is not null && features is null && start is null == config is null)
            reading.ReportKey(
                "model",
                start is null ? "start" : "config",
                start is null
                    ? "expected a model version to start from, a list of 'input_features', or a training configuration under 'config', got neither."
                    : "model.start already provides the initial weights; remove either 'start' or 'config'."
            );
        if (content is { Model: not null, Stop: null })
            reading.ReportKey(
                "stop",
                "expected the number of training rounds in stop.rounds, got none."
            );
        if (content.Evaluation is { Source: not EvaluationContent.Devices })
            foreach (var key in MeasurementRules.DeviceKeys.Where(reading.Places.ContainsKey))
                reading.ReportKey(
                    key,
                    "only applies to 'evaluation.source: devices'; set that, or remove this key."
                );

        // A job without a model still needs a name by which keys that are limited to some models see it.
        var spec = SpecOf(content, text, start?.Model ?? made?.Model ?? content.Name, reading);
        var namesStrategy = reading.Places.Keys.Any(key =>
            key.StartsWith("strategy.", StringComparison.Ordinal)
        );
        spec = TableStarts.Apply(spec, content, namesStrategy, reading);
        spec = SecureDefaults.Fit(spec, reading.Places.ContainsKey);

        var dataset = content.Evaluation?.Dataset;
        var references = new JobReferences(
            content.Model is not null,
            dataset is not null,
            content.Evaluation?.CompareWith is not null
        );
        foreach (var problem in FederatedRules.Find(spec, references))
            reading.ReportKey(problem.Key, problem.Message);
        return new FederatedDocument(spec, reading.Places)
        {
            Start = start,
            Dataset = dataset,
            NamesStrategy = namesStrategy,
            NamesLearningRate = reading.Places.ContainsKey("work.learning_rate"),
            CompareWith = content.Evaluation?.CompareWith,
            ConfigPlace = reading.Places.GetValueOrDefault("model.config"),
        };
    }

    /// <summary>Spare sampled devices would spend privacy budget, and could overflow a ring that the definition sizes.</summary>
    private static bool HasSpareDevices(FederatedContent content, bool namesRing) =>
        content.Cohort.Selection is CohortSelection.Arrival
        || (content is { Cohort.Selection: CohortSelection.Sample, Privacy: null } && !namesRing);

    /// <summary>Builds the spec, applying defaults that depend on other keys.</summary>
    private static FederatedSpec SpecOf(
        FederatedContent content,
        string text,
        string model,
        DocumentParseContext reading
    )
    {
        var cohort = content.Cohort;
        var work = content.Work;
        var trained = content.Model ?? new();
        return new FederatedSpec
        {
            Config = text,
            Name = content.Name,
            Model = new FederatedModel
            {
                Config = trained.Config,
                RegisterAs = trained.RegisterAs ?? model,
                RegisterEvery = trained.RegisterEvery,
                Personal = trained.Personal,
                Clusters = trained.Clusters,
                Tuning = trained.ToJson(),
                Graph = trained.Graph,
            },
            Cohort = cohort with
            {
                Overprovision =
                    HasSpareDevices(content, Says("secure.ring_bits"))
                    || Says("cohort.overprovision")
                        ? cohort.Overprovision
                        : 1,
                Quorum = Says("cohort.quorum") ? cohort.Quorum : Quorums.Usual(cohort.Size),
            },
            HasDefaultQuorum = !Says("cohort.quorum"),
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
            // The pld accountant is exact for DP-FTRL.
            Privacy =
                content.Privacy
                    is { Mechanism: NoiseMechanism.Ftrl, Delta: >= PldAccountant.MinDelta } ftrl
                && !Says("privacy.accountant")
                    ? ftrl with
                    {
                        Accountant = PrivacyAccountants.Pld,
                    }
                    : content.Privacy,
            Statistics = content.Statistics,
            Secure = content.Secure,
            Evaluation = content.Evaluation is { } evaluation
                ? new FederatedEvaluationSpec
                {
                    Split = evaluation.Split,
                    Every = evaluation.Every,
                    DevicesEvery = evaluation.DevicesEvery,
                    OnDevices = evaluation.Source == EvaluationContent.Devices,
                    MaxExamples = evaluation.MaxExamples
                        ?? MeasurementPlans.DefaultMaxExamples(content.Privacy),
                    HeldOut =
                        evaluation.Source == EvaluationContent.Devices ? evaluation.HeldOut : null,
                    TargetMin = evaluation.TargetMin,
                    TargetMax = evaluation.TargetMax,
                }
                : null,
            Stop = content.Stop ?? new() { Rounds = 0 },
            Promotion = content.Promotion is { } promotion
                ? new PromotionSpec
                {
                    Alias = promotion.Alias,
                    When = promotion.When,
                    SkipsComparison = promotion.If is "any",
                }
                : null,
            Durability = content.Durability,
            Seed = content.Seed,
        };

        bool Says(string key) => reading.Places.ContainsKey(key);
    }

    private static TrainingConfig? Read(string config, DocumentParseContext reading)
    {
        if (StoredConfigs.Find(config) is { } training)
            return training;

        foreach (var error in StoredConfigs.GetErrors(config))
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

        if (CompareWith is { } compared)
            yield return ResourceUse.Read(ResourceKind.Model, compared.Model);
        if (_spec.Statistics?.Dataset is { } created)
            yield return ResourceUse.Store(ResourceKind.Dataset, created);
        if (StoredConfigs.Find(Config) is not { } training)
            yield break;
        foreach (var use in training.GetUses())
            yield return use;
    }
}
