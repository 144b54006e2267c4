using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>A request to replay a table through continuous training.</summary>
public sealed record BacktestDocument : IUsesResources
{
    /// <summary>The task type.</summary>
    public const string Kind = "backtest";

    [Key(
        "An existing model, whose training configuration and settings of continuous training are used. It is not changed.",
        Unset = "'training' or 'target' describes the model"
    )]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string? Model { get; init; }

    [Key("A training configuration, instead of 'model'.", Unset = "none")]
    [Form(typeof(EmbeddedDocumentRule))]
    public string? Training { get; init; }

    [Key("The column to predict with default settings, instead of 'model'.", Unset = "none")]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Target { get; init; }

    [Key("With 'target': columns that are not inputs.", Unset = "none")]
    [Count(0, 10_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Except { get; init; } = [];

    [Key("The table to replay.", Unset = "the dataset of the model or the configuration")]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public DatasetReference? Dataset { get; init; }

    [Key(
        "The date column with the time of each row's prediction.",
        Unset = "the configuration's time, the dataset's time split, or its only date column"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Time { get; init; }

    [Key(
        "The date column with the time at which each label became known. It is empty if the label was never reported.",
        Unset = "the configuration's outcomes.known_at"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? KnownAt { get; init; }

    [Key(
        "How long after its prediction each label is known, instead of 'known_at'.",
        Unset = "at once"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Delay { get; init; }

    [Key(
        "The column with the predictions of the rule that the application uses today. The rule serves until a model clearly beats it, and is scored in every period.",
        Unset = "there is no rule"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Rule { get; init; }

    [Key(
        "The time of the first training. With a rule, it may precede all rows.",
        Unset = "after a third of the rows"
    )]
    [Form(typeof(TimestampRule))]
    public DateTimeOffset? Start { get; init; }

    [Key(
        "The length of the reported periods.",
        Unset = "'every', or a round length that gives at most 30 periods"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? Period { get; init; }

    [Key("The time between cycles.", Unset = "cycles start as they do for a live model")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Every { get; init; }

    [Key("Whether to compare with trainings from scratch, which can take longer than the cycles.")]
    public bool Retrain { get; init; } = true;

    [Key("How long a prediction waits for its outcome.", Unset = "the model's setting, or 60d")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Wait { get; init; }

    [Key("The class or number that applies after 'wait'.", Unset = "the model's setting, or none")]
    [Form(typeof(ScalarTextRule), "a class or a number")]
    public string? DefaultOutcome { get; init; }

    [Key("How many new outcomes start a cycle.", Unset = "the model's setting, or its default")]
    [Range(1, IOutcomeRowStore.MaxCounted)]
    public int? MinOutcomes { get; init; }

    [Key(
        "The fraction of the outcomes that a regression's intervals should cover.",
        Unset = "the model's setting, or no intervals"
    )]
    [Range(0.5, 0.99)]
    public double? Interval { get; init; }

    [Key("Whether to calibrate the probabilities.", Unset = "the model's setting, or false")]
    public bool? Calibrate { get; init; }

    [Key(
        "Columns that are stored until a training uses them. With these, the model is trained from scratch whenever its rows have doubled. With a rule, all inputs are.",
        Unset = "the model's setting, or none"
    )]
    [Count(0, 1_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string>? CandidateInputs { get; init; }

    [Key("Feature views for the configuration that are not saved.", Unset = "none")]
    [Count(0, TrainingSetDocument.MaxViews)]
    public IReadOnlyList<BacktestView> Views { get; init; } = [];

    /// <summary>Returns <see cref="Training"/>, if it is set.</summary>
    /// <exception cref="InvalidInputException">It is invalid.</exception>
    public TrainingConfig? ParseTraining() =>
        Training is null
            ? null
            : StoredConfigs.Find(Training)
                ?? throw DocumentError.ToException(
                    "training configuration",
                    StoredConfigs.GetErrors(Training)
                );

    /// <exception cref="InvalidInputException">Keys are missing, or exclude each other.</exception>
    public void Check()
    {
        var problem = this switch
        {
            _ when new[] { Model, Training, Target }.Count(key => key is not null) != 1 =>
                "Expected exactly one of a model, a training configuration and a target.",
            { Target: not null, Dataset: null } => "target: needs a dataset.",
            { Target: null, Except.Count: > 0 } =>
                "except: applies only to a target, because a configuration chooses its own inputs.",
            { KnownAt: not null, Delay: not null } =>
                "Expected either known_at or delay, not both.",
            _ => null,
        };
        if (problem is not null)
            throw new InvalidInputException(problem);
    }

    /// <summary>Returns a model's settings, changed by those of this document. Outcomes are joined by row, so there is no key.</summary>
    /// <exception cref="InvalidInputException">The settings are invalid.</exception>
    public RetrainingPolicy Override(RetrainingPolicy? own)
    {
        var policy = new RetrainingPolicy
        {
            WaitSeconds = Wait is { } wait
                ? (int)Math.Min(wait.TotalSeconds, int.MaxValue)
                : own?.WaitSeconds,
            DefaultOutcome = DefaultOutcome ?? own?.DefaultOutcome,
            MinOutcomes = MinOutcomes ?? own?.MinOutcomes,
            Interval = Interval ?? own?.Interval,
            Calibrate = Calibrate ?? own?.Calibrate ?? false,
            CandidateInputs = CandidateInputs ?? own?.CandidateInputs,
        };
        return RetrainingPolicyChecks.Problems(policy).FirstOrDefault() is { } problem
            ? throw new InvalidInputException(problem)
            : policy;
    }

    /// <summary>Lists the datasets that were uploaded for this backtest alone.</summary>
    public IEnumerable<string> ListUploads() =>
        ListDatasets().Where(BacktestUploads.IsUpload).Distinct();

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses()
    {
        Check();
        foreach (var upload in ListUploads())
            yield return ResourceUse.Change(ResourceKind.Dataset, upload);

        // A share does not include a model's settings.
        if (Model is not null)
            yield return new(ResourceKind.Model, Model, ResourceAccess.ReadPrivate);
        foreach (var dataset in ListDatasets())
            yield return ResourceUse.Read(ResourceKind.Dataset, dataset);
        if (ParseTraining() is { } config)
        {
            foreach (var use in GetInputUses(config))
                yield return use;
        }
    }

    /// <summary>Lists the saved views and the encoders that a configuration reads.</summary>
    public IEnumerable<ResourceUse> GetInputUses(TrainingConfig config) =>
        config
            .Features.Where(selection => Views.All(view => view.Name != selection.View))
            .Select(selection => ResourceUse.Read(ResourceKind.FeatureView, selection.View))
            .Concat(
                config.EncoderReferences.Select(encoder =>
                    ResourceUse.Read(ResourceKind.Model, encoder)
                )
            );

    /// <inheritdoc/>
    /// <remarks>The first input is the table.</remarks>
    public IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) =>
        inputs
            .Take(1)
            .Select(table => ResourceUse.Read(ResourceKind.Dataset, table["data/".Length..]));

    private IEnumerable<string> ListDatasets() =>
        Views
            .Select(view => view.Parse().Dataset)
            .Prepend(Dataset ?? ParseTraining()?.Dataset)
            .OfType<DatasetReference>()
            .Select(dataset => dataset.Name);
}
