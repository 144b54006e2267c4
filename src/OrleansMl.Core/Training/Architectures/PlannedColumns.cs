using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>The planner's view of a dataset's columns.</summary>
internal sealed class PlannedColumns(DatasetManifest dataset, PlanReading reading)
{
    private const string TrainSplit = "train";
    private const string ValidationSplit = "validation";

    private readonly Dictionary<string, PlannedColumn> _found = [];

    public PlanReading Reading => reading;

    public DatasetManifest Manifest => dataset;

    /// <summary>Sentences for the user about the columns that were planned.</summary>
    public List<string> Notes { get; } = [];

    public string Dataset => dataset.Id.ToString();

    public long Rows => dataset.Rows;

    public long TrainRows => RowsOf(TrainSplit);

    public long ValidationRows => RowsOf(ValidationSplit);

    /// <summary>Whether the dataset has rows. A federated job only declares its columns.</summary>
    public bool HasRows => dataset.Rows > 0;

    /// <summary>The column whose values keep rows in one split, if any.</summary>
    public string? Group => dataset.Splits.Group;

    /// <summary>A column that was found before, or null.</summary>
    public PlannedColumn? Peek(string column) => _found.GetValueOrDefault(column);

    /// <summary>Returns a column's kind, or null if the dataset lacks it.</summary>
    public ColumnKind? KindOf(string column) =>
        dataset.Schema.FirstOrDefault(each => each.Name == column)?.Kind;

    /// <summary>Returns a column's statistics over the validation rows, or null if there are none.</summary>
    public ColumnStatistics? ValidationOf(string column) =>
        dataset
            .Statistics.FirstOrDefault(s => s.Split == ValidationSplit)
            ?.Columns.FirstOrDefault(c => c.Column == column);

    public string? TimeZoneOf(string column) =>
        dataset.Schema.FirstOrDefault(each => each.Name == column)?.TimeZone;

    /// <summary>Finds a feature's column. Reports an error and returns null if it is missing or has an incompatible type.</summary>
    public PlannedColumn? Find(string column, FeatureType type, string path)
    {
        var found = dataset.Schema.FirstOrDefault(c => c.Name == column);
        if (found is null)
            return reading.Reject<PlannedColumn>(
                path,
                "column",
                $"{Dataset} has no column '{column}'{NearestName.Hint(column, [.. dataset.Schema.Select(c => c.Name)])}"
            );
        var statistics = dataset
            .Statistics.Select(s =>
                (s.Split, Column: s.Columns.FirstOrDefault(c => c.Column == column))
            )
            .Where(s => s.Column is not null)
            .ToDictionary(s => s.Split, s => s.Column!);
        if (!statistics.TryGetValue(TrainSplit, out var train))
            return reading.Reject<PlannedColumn>(
                path,
                "column",
                $"{Dataset} has no training statistics for the column '{column}'; import the dataset again."
            );
        var planned = new PlannedColumn(found, train, [.. statistics.Values])
        {
            Path = path,
            Reading = reading,
        };
        if (!Kinds(type).Contains(found.Kind))
            return reading.Reject<PlannedColumn>(
                path,
                "type",
                $"type {Word(type)} requires a column of {string.Join(" or ", Kinds(type).Select(Describe))}, but '{column}' contains {Describe(found.Kind)}; {(type is FeatureType.Text && found.Shape.Count == 0 ? $"if its values are meant as text, import the dataset again with --column {column}=text; otherwise " : "")}{Advice(found.Kind)}."
            );
        if (train.Count == 0)
            return reading.Reject<PlannedColumn>(
                path,
                "column",
                $"'{column}' is missing in all {TrainRows:N0} training rows; remove the feature."
            );
        _found[column] = planned;
        return planned;
    }

    private long RowsOf(string split) =>
        dataset.Statistics.FirstOrDefault(s => s.Split == split)?.Rows ?? 0;

    /// <summary>Returns the kinds of column that a feature of a type can read.</summary>
    public static ColumnKind[] Kinds(FeatureType type) =>
        type switch
        {
            FeatureType.Number => [ColumnKind.Number, ColumnKind.Integer],
            FeatureType.Category =>
            [
                ColumnKind.Text,
                ColumnKind.Integer,
                ColumnKind.Boolean,
                ColumnKind.Date,
            ],
            FeatureType.Binary => [ColumnKind.Boolean, ColumnKind.Integer],
            FeatureType.Image => [ColumnKind.Image, ColumnKind.ImageFile],
            FeatureType.Vector => [ColumnKind.Vector],
            FeatureType.Tensor => [ColumnKind.Vector, ColumnKind.Tensor],
            FeatureType.Date => [ColumnKind.Date],
            FeatureType.Text or FeatureType.Tags => [ColumnKind.Text],
            FeatureType.Ordinal => [ColumnKind.Text, ColumnKind.Integer],
            _ => throw new ArgumentOutOfRangeException(nameof(type), type, "unknown feature type"),
        };

    private static string Word(FeatureType type) => type.ToString().ToLowerInvariant();

    private static string Describe(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => "numbers",
            ColumnKind.Integer => "integers",
            ColumnKind.Boolean => "booleans",
            ColumnKind.Text => "text",
            ColumnKind.Image => "images",
            ColumnKind.ImageFile => "image files",
            ColumnKind.Vector => "vectors",
            ColumnKind.Date => "dates",
            ColumnKind.Tensor => "tensors",
            _ => kind.ToString(),
        };

    private static string Advice(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => "use type: number",
            ColumnKind.Integer => "use type: number or type: category",
            ColumnKind.Boolean => "use type: binary or type: category",
            ColumnKind.Text =>
                "use type: category, type: tags or type: text, or import it as a numeric column if it contains numbers",
            ColumnKind.Image or ColumnKind.ImageFile => "use type: image",
            ColumnKind.Date => "use type: date",
            ColumnKind.Tensor =>
                "use it as an input of type: tensor of an imported model (start_from). A target of one shape takes type: vector; for other targets, deploy a model that returns its own loss, and use type: loss",
            _ =>
                "as an input, use type: vector. For a label per token, deploy a model that returns its own loss, and use type: loss",
        };
}
