using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Reports.Tasks;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Reports;

/// <summary>Everything that a section may use. The rows are empty for a section without <see cref="IReportSection.NeedsRows"/> if none are available.</summary>
public sealed record ReportContext
{
    /// <summary>The version, with its signature, evaluations, warnings and training configuration.</summary>
    public required ModelVersionSnapshot Version { get; init; }

    /// <summary>The model in the serving engine.</summary>
    public required IReportModel Model { get; init; }

    /// <summary>The request, with the options of the sections.</summary>
    public required ReportDocument Options { get; init; }

    /// <summary>Whether this is the full report.</summary>
    public bool IsFull => Options.Full;

    /// <summary>The seed for all sampling.</summary>
    public long Seed => Options.Seed;

    /// <summary>The number of rows that one section may predict in total. It is smaller for a slow model.</summary>
    public int PredictionBudget { get; init; } = 100_000;

    /// <summary>The run that trained the version; null if there is none, or it was deleted.</summary>
    public TrainingRunSnapshot? Run { get; init; }

    /// <summary>The metric points of <see cref="Run"/>, thinned evenly.</summary>
    public IReadOnlyList<MetricPoint> Curves { get; init; } = [];

    /// <summary>The plan of a single model that was trained here (trees, linear or a network); null for ensembles and imports.</summary>
    public ModelPlan? Plan { get; init; }

    /// <summary>How a worker differentiates an imported or fine-tuned ONNX graph; null for other models, and if <see cref="NetworkObstacle"/> is set.</summary>
    public AnalyzedGraph? Graph { get; init; }

    /// <summary>The inputs that the model preprocesses itself.</summary>
    public InputSplitter Splitter { get; init; } = InputSplitter.None;

    /// <summary>Whether the model takes image files.</summary>
    public bool HasImageFiles =>
        Version.Signature.Inputs.Any(input => input.Kind is ColumnKind.ImageFile);

    /// <summary>Opens the ONNX file.</summary>
    public Func<Stream> OpenOnnx { get; init; } = () => Stream.Null;

    /// <summary>The dataset version of <see cref="Evaluated"/>, with its statistics; null if no rows are available.</summary>
    public DatasetManifest? Dataset { get; init; }

    /// <summary>The columns that the model reads, in input order. Feature i is column i of all rows.</summary>
    public IReadOnlyList<DatasetColumn> Features { get; init; } = [];

    /// <summary>The vector features that hold token IDs, masks or other integers, which a small change would make invalid.</summary>
    public IReadOnlyList<string> TokenColumns { get; init; } = [];

    /// <summary>The name of the reported output. A model with several targets is reported on one.</summary>
    public string Output { get; init; } = "";

    /// <summary>The name of the column with the ground truth.</summary>
    public string Label { get; init; } = "";

    /// <summary>The model's classes in the order of its probabilities, then any labels that only the rows have. Empty for a regression.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The number of <see cref="Classes"/> that the reported output declares; 0 for a regression, or a classifier that declares none.</summary>
    public int ModelClassCount { get; init; }

    /// <summary>Whether the model predicts classes.</summary>
    public bool IsClassification => Classes.Count > 0;

    /// <summary>The index of the positive class if there are two classes; otherwise null.</summary>
    public int? PositiveClass { get; init; }

    /// <summary>The quantile that a regression predicts; null for the mean, and for classes.</summary>
    public double? Quantile { get; init; }

    /// <summary>The rows to evaluate on: a random sample if there are many. Held out unless <see cref="IsHeldOut"/> says otherwise.</summary>
    public ReportRows Evaluated { get; init; } = ReportRows.Empty;

    /// <summary>The predictions for <see cref="Evaluated"/>.</summary>
    public ReportPredictions Predictions { get; init; } = new([], null, 0);

    /// <summary>Whether the model was not trained on <see cref="Evaluated"/>; null if that is unknown.</summary>
    public bool? IsHeldOut { get; init; }

    /// <summary>A random sample of the training split, with the columns of <see cref="Evaluated"/>; empty if it is unknown.</summary>
    public ReportRows Training { get; init; } = ReportRows.Empty;

    /// <summary>The predictions for <see cref="Training"/>.</summary>
    public ReportPredictions TrainingPredictions { get; init; } = new([], null, 0);

    /// <summary>The rows to draw a background set from: training rows if there are any, otherwise the evaluated ones.</summary>
    public ReportRows Background => Training.Count > 0 ? Training : Evaluated;

    /// <summary>Why <see cref="Training"/> and <see cref="Evaluated"/> are not members and non-members of the model's training set; null if they are.</summary>
    public string? MembershipObstacle { get; init; }

    /// <summary>The worker; null in a short report.</summary>
    public IReportWorker? Worker { get; init; }

    /// <summary>Why a worker cannot train the model again, as a reason for <see cref="SectionWriter.Skip"/>: the report is short, or the model was imported.</summary>
    public string? RetrainingObstacle { get; init; }

    /// <summary>Why a worker cannot compute the model's gradients; null if it can. Linear models count as networks.</summary>
    public string? NetworkObstacle { get; init; }

    /// <summary>The scored rows of a named task; null for classification and regression.</summary>
    internal TaskRows? Task { get; init; }

    /// <summary>Why an analysis does not apply to a named task.</summary>
    internal string TaskObstacle =>
        $"the analysis needs a classification or a regression, but the model's task is '{TaskRegistry.Of(Version.Signature).Key}'";

    /// <summary>Cancels the report. Check it in long loops that predict nothing.</summary>
    public CancellationToken Stop { get; init; }
}
