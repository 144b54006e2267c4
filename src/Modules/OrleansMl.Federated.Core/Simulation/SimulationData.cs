using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Where a simulation's examples come from: two IDX files, or a dataset of the cluster.</summary>
public sealed record SimulationData
{
    internal const string File = "a file path relative to this document's folder";
    internal const int FileLength = 1_000;

    /// <summary><c>files</c> or <c>dataset</c>.</summary>
    [Key("The data source: two IDX files, or a dataset in the cluster.", Required = true)]
    [Words("files", "dataset")]
    public string Type { get; init; } = "files";

    /// <summary>The maximum number of examples to use; 0 for all.</summary>
    [Key("Maximum number of examples; 0 means all.")]
    [Range(0, 100_000_000)]
    public int Most { get; init; }

    /// <summary>The IDX file with the images; null: <see cref="Dataset"/>.</summary>
    [Key("The IDX file of images, optionally gzipped.", For = "files", Required = true)]
    [Text(File, FileLength)]
    public string? Images { get; init; }

    /// <summary>The IDX file with the labels.</summary>
    [Key("The IDX file of class labels.", For = "files", Required = true)]
    [Text(File, FileLength)]
    public string? Classes { get; init; }

    /// <summary>A dataset, <c>name</c> or <c>name@version</c>; null: the files.</summary>
    [Key("The dataset.", Name = "name", For = "dataset", Required = true)]
    [Text("a dataset: name or name@version", DocumentTexts.ReferenceLength)]
    public string? Dataset { get; init; }

    /// <summary>The dataset split to use.</summary>
    [Key("The dataset split to use.", For = "dataset")]
    [Words("train", "validation", "test")]
    public string Split { get; init; } = "train";

    /// <summary>The columns that go into the model; an image or a vector counts as one.</summary>
    [Key(
        "The input columns. If their names match the model's input names, you can list them in any order. Otherwise, list them in the order that the model expects.",
        For = "dataset",
        Required = true
    )]
    [Count(1, 10_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Inputs { get; init; } = [];

    /// <summary>The dataset's target column.</summary>
    [Key(
        "The target column. For a graph's own loss or a named task, it is a column that the loss reads, and may also be an input.",
        For = "dataset",
        Required = true
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string Target { get; init; } = "label";

    /// <summary>Returns the input columns, followed by the target.</summary>
    /// <exception cref="InvalidInputException">A column is missing.</exception>
    public IReadOnlyList<DatasetColumn> FindColumns(IReadOnlyList<DatasetColumn> schema) =>
        [.. Inputs.Append(Target).Select(name => FindColumn(schema, name))];

    /// <summary>Returns the column of a name.</summary>
    /// <exception cref="InvalidInputException">There is none.</exception>
    public static DatasetColumn FindColumn(IReadOnlyList<DatasetColumn> columns, string name) =>
        columns.FirstOrDefault(column => column.Name == name)
        ?? throw new InvalidInputException(
            $"the dataset has no column '{name}'. Available columns: {string.Join(", ", columns.Select(column => column.Name))}."
        );
}
