using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>
/// Everything needed to resume a run exactly, in one safetensors file: weights and buffers under <c>model.</c>, optimizer state under
/// <c>optimizer.{slot}.</c>, the best weights under <c>best.</c>, and the rest in the metadata.
/// </summary>
internal sealed record TrainingCheckpoint
{
    private const string MetadataKey = "orleansml.checkpoint";
    private const string Weights = "model.";
    private const string BestWeightsPrefix = "best.";

    /// <summary>Position, sums and early stopping.</summary>
    public required CheckpointHeader Header { get; init; }

    /// <summary>Every array of the network, in the plan's order.</summary>
    public required IReadOnlyList<float[]> Model { get; init; }

    /// <summary>The optimizer state by slot, one array per trainable parameter.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<float[]>> Optimizer { get; init; }

    /// <summary>Early stopping's best weights, or an online run's published weights.</summary>
    public IReadOnlyList<float[]>? Best { get; init; }

    /// <summary>Computes the fingerprint that prevents resuming with a different configuration or dataset.</summary>
    public static string FingerprintOf(TrainingJob job)
    {
        var shards = string.Join('\n', job.Dataset.Shards.Select(shard => shard.Artifact));
        var start = job.Start is { } from ? $"\n{from.Version}" : "";
        return Convert.ToHexStringLower(
            SHA256.HashData(
                Encoding.UTF8.GetBytes(
                    $"{job.OriginalConfig ?? job.Config}\n{job.Dataset.Id}\n{shards}{start}"
                )
            )
        );
    }

    /// <summary>Writes the checkpoint atomically.</summary>
    public void Write(string path, ModelPlan plan)
    {
        var specs = ParameterNames.Of(plan);
        var trained = specs.Where(spec => spec.Trained).ToList();
        new SafetensorsFile(
            [
                .. Tensors(Weights, specs, Model),
                .. Optimizer.SelectMany(slot => Tensors(Prefix(slot.Key), trained, slot.Value)),
                .. Best is null ? [] : Tensors(BestWeightsPrefix, specs, Best),
            ],
            new Dictionary<string, string> { [MetadataKey] = JsonSerializer.Serialize(Header) }
        ).Write(path);
    }

    /// <param name="plan">The plan that the checkpoint must match.</param>
    /// <param name="slots">The optimizer's arrays.</param>
    /// <param name="fingerprint">The resuming job's fingerprint.</param>
    /// <exception cref="InvalidDataException">The file is corrupt.</exception>
    /// <exception cref="InvalidInputException">The checkpoint belongs to another run or has another format version.</exception>
    public static TrainingCheckpoint Read(
        string path,
        ModelPlan plan,
        IReadOnlyList<string> slots,
        string fingerprint
    )
    {
        var file = SafetensorsFile.Read(path);
        var header = ReadHeader(file, path);
        if (header.Format != CheckpointHeader.CurrentFormat)
            throw new InvalidInputException(
                $"The checkpoint {Path.GetFileName(path)} has format {header.Format}, but this release reads format {CheckpointHeader.CurrentFormat}. Start a new training run."
            );
        if (header.Fingerprint != fingerprint)
            throw new InvalidInputException(
                $"The checkpoint {Path.GetFileName(path)} belongs to another configuration or dataset version. Start a new training run."
            );
        var specs = ParameterNames.Of(plan);
        var trained = specs.Where(spec => spec.Trained).ToList();
        return new TrainingCheckpoint
        {
            Header = header,
            Model = Arrays(file, Weights, specs),
            Optimizer = slots.ToDictionary(
                slot => slot,
                slot => Arrays(file, Prefix(slot), trained)
            ),
            Best = header is { Best: null, Gains: null }
                ? null
                : Arrays(file, BestWeightsPrefix, specs),
        };
    }

    private static CheckpointHeader ReadHeader(SafetensorsFile file, string path)
    {
        try
        {
            if (
                file.Metadata.TryGetValue(MetadataKey, out var json)
                && JsonSerializer.Deserialize<CheckpointHeader>(json) is { } header
            )
                return header;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException(
                $"{Path.GetFileName(path)} has a damaged header: {error.Message}",
                error
            );
        }
        throw new InvalidDataException($"{Path.GetFileName(path)} is not a checkpoint file.");
    }

    private static string Prefix(string slot) => $"optimizer.{slot}.";

    private static IEnumerable<SafetensorsTensor> Tensors(
        string prefix,
        IReadOnlyList<ParameterSpec> specs,
        IReadOnlyList<float[]> values
    ) =>
        specs.Zip(values, (spec, array) =>
            FloatBytes.TensorOf(prefix + spec.Name, spec.Shape, array)
        );

    private static IReadOnlyList<float[]> Arrays(
        SafetensorsFile file,
        string prefix,
        IReadOnlyList<ParameterSpec> specs
    ) =>
        [
            .. specs.Select(spec =>
            {
                var tensor = file.Get(prefix + spec.Name);
                if (!tensor.Shape.SequenceEqual(spec.Shape))
                    throw new InvalidDataException(
                        $"'{tensor.Name}' has the shape [{string.Join(", ", tensor.Shape)}], expected [{string.Join(", ", spec.Shape)}]."
                    );
                return tensor.AsSingles().ToArray();
            }),
        ];
}
