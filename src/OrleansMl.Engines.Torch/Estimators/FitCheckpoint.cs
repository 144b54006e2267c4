using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>What a training that isn't one network's goes on from: answers to the parts that are done, and trees under way.</summary>
internal sealed record FitCheckpoint
{
    private const string MetadataKey = "orleansml.fit";

    /// <summary>What ties it to its run.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>Parts of a cross-validation that are done.</summary>
    public int Folds { get; init; }

    /// <summary>How long each model learnt, part after part.</summary>
    public IReadOnlyList<double> Lengths { get; init; } = [];

    /// <summary>For each entry of <see cref="Lengths"/>, the boosting rounds by output. Checkpoints of release 0.2.0 have none.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Rounds { get; init; } = [];

    /// <summary>Whether the last trees are still being learnt.</summary>
    public bool IsUnderWay { get; init; }

    /// <summary>Their best loss.</summary>
    public double? Best { get; init; }

    /// <summary>Their iterations up to there.</summary>
    public int BestIterations { get; init; }

    /// <summary>Writes it, whole or not at all.</summary>
    public void Write(string path, OutOfFoldPredictions? answers, TreesState? trees) =>
        new SafetensorsFile(
            [
                .. answers?.ToArrays() ?? [],
                .. trees?.Heads.SelectMany((head, i) => head.ToArrays($"{i}")) ?? [],
            ],
            new Dictionary<string, string> { [MetadataKey] = JsonSerializer.Serialize(this) }
        ).Write(path);

    /// <summary>Reads one.</summary>
    /// <exception cref="InvalidInputException">It belongs to another run.</exception>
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
