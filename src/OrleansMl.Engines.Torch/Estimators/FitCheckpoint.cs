using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>The checkpoint of a run that is not a single network: predictions of the completed folds, and trees in progress.</summary>
internal sealed record FitCheckpoint
{
    private const string MetadataKey = "orleansml.fit";

    /// <summary>Ties the checkpoint to its run.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>The number of completed cross-validation folds.</summary>
    public int Folds { get; init; }

    /// <summary>Each model's training length, fold by fold.</summary>
    public IReadOnlyList<double> Lengths { get; init; } = [];

    /// <summary>For each entry of <see cref="Lengths"/>, the boosting rounds by output.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Rounds { get; init; } = [];

    /// <summary>Whether the last output's trees are still being trained.</summary>
    public bool IsUnderWay { get; init; }

    /// <summary>The best loss of the trees in progress.</summary>
    public double? Best { get; init; }

    /// <summary>The iteration count at the best loss.</summary>
    public int BestIterations { get; init; }

    /// <summary>Writes the checkpoint atomically.</summary>
    public void Write(string path, OutOfFoldPredictions? predictions, TreesState? trees) =>
        new SafetensorsFile(
            [
                .. predictions?.ToArrays() ?? [],
                .. trees?.Heads.SelectMany((head, i) => head.ToArrays($"{i}")) ?? [],
            ],
            new Dictionary<string, string> { [MetadataKey] = JsonSerializer.Serialize(this) }
        ).Write(path);

    /// <exception cref="InvalidInputException">The checkpoint belongs to another run.</exception>
    public static (FitCheckpoint Checkpoint, SafetensorsFile File) Read(
        string path,
        string fingerprint
    )
    {
        var file = SafetensorsFile.Read(path);
        return
            file.Metadata.TryGetValue(MetadataKey, out var json)
            && JsonSerializer.Deserialize<FitCheckpoint>(json) is { } checkpoint
            && checkpoint.Fingerprint == fingerprint
            ? (checkpoint, file)
            : throw new InvalidInputException(
                $"The checkpoint {Path.GetFileName(path)} belongs to another configuration, dataset version or release. Start a new training run."
            );
    }

    /// <summary>The trees of a checkpoint.</summary>
    public TreesState ToTrees(SafetensorsFile file) =>
        new()
        {
            Heads =
            [
                .. Enumerable
                    .Range(0, int.MaxValue)
                    .TakeWhile(i => file.Find($"{i}.trees") is not null)
                    .Select(i => HeadTrees.Read(file.Get, $"{i}")),
            ],
            IsUnderWay = IsUnderWay,
            Best = Best,
            BestIterations = BestIterations,
        };
}
