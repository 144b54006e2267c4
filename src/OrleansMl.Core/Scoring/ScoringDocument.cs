using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Scoring;

/// <summary>The definition of a batch job, YAML or JSON: a model over the rows of a dataset version.</summary>
public sealed record ScoringDocument
{
    /// <summary>The model.</summary>
    [Key("The model; an alias is resolved when the job is submitted.")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required ModelStepReference Model { get; init; }

    /// <summary>The dataset.</summary>
    [Key(
        "The dataset to score. If you give no version, the job uses the latest one at the time you submit it."
    )]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public required DatasetReference Dataset { get; init; }

    /// <summary>The split to score, or null for all rows.</summary>
    [Key("The split to score.", Unset = "all rows")]
    [Words("train", "validation", "test")]
    public string? Split { get; init; }

    [Key(
        "With 'new', the job scores only the rows that its output has no scores for yet, and appends them to it."
    )]
    [Words("all", "new")]
    public TrainingRowScope Rows { get; init; }

    /// <summary>Columns to keep.</summary>
    [Key("Dataset columns to copy to the output.")]
    [Count(0, 1_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>The prefix added to output column names.</summary>
    [Key("Prefix for the output column names.", Unset = "none")]
    [Text("a string of 1 to 50 characters", 50)]
    public string Prefix { get; init; } = "";

    [Key(
        "Adds the columns prediction_id and prediction_row, with which to report ground truth. The model's quality must be monitored."
    )]
    public bool PredictionIds { get; init; }

    /// <summary>The dataset that receives the results as a new version.</summary>
    [Key(
        "The output dataset. The scored rows are saved as its next version.",
        Unset = "the results are stored as downloadable shards"
    )]
    [Text("a dataset's name", 100, DocumentTexts.ResourcePattern)]
    public string? Output { get; init; }

    [Key("A database table or a bucket that also receives the results.", Unset = "none")]
    public DestinationDocument? WriteTo { get; init; }

    [Key("The compute slot that runs the model.", Unset = "the serving silos run the model")]
    public ComputeRequest? Compute { get; init; }

    /// <summary>Rows per chunk, or null to choose automatically.</summary>
    [Key(
        "Number of rows between progress checkpoints.",
        Unset = "8,192; fewer for wide rows and more for very large datasets"
    )]
    [Range(1, 1_000_000)]
    public int? ChunkRows { get; init; }

    /// <summary>How long the results are retained.</summary>
    [Key(
        "How long the job's results are kept after the job ends.",
        Name = "keep_seconds",
        Unset = "the silo's OrleansMl:Jobs:KeepResults"
    )]
    [Range(60, 3_650L * 24 * 60 * 60)]
    public TimeSpan? KeepFor { get; init; }

    /// <summary>Parses a definition, or returns false with all errors.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out ScoringDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            PipelineLimits.Document,
            (ScoringDocument read, DocumentParseContext _) => read,
            out document,
            out errors
        );

    /// <summary>Converts the document to a request, leaving references unresolved.</summary>
    public BatchScoringRequest ToRequest() =>
        new()
        {
            Model = Model.Model,
            Reference = Model.Reference,
            Dataset = Dataset.Name,
            DatasetVersion = Dataset.Version,
            Split = Split,
            NewRows = Rows is TrainingRowScope.New,
            Keep = Keep,
            Prefix = Prefix,
            PredictionIds = PredictionIds,
            Output = Output,
            WriteTo = WriteTo?.ToDestination(),
            Accelerator = Compute?.Accelerator,
            ChunkRows = ChunkRows,
            KeepFor = KeepFor,
        };
}
