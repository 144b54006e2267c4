using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The ONNX graph of a version that was imported, or fine-tuned from an imported one.</summary>
/// <param name="Source">The graph.</param>
/// <param name="Signature">The version's signature, which has the class labels and column names that the file lacks.</param>
public sealed record GraphStart(TrainableGraph Source, ModelSignature Signature)
{
    /// <summary>The metadata key of a JSON array that names the scores of a version which serves them as plain numbers.</summary>
    public const string LabelsKey = "orleansml.labels";

    /// <summary>The classes or tags of the graph's scores, in their order; empty if they are unknown.</summary>
    public IReadOnlyList<string> Labels =>
        Signature.ClassLabels.Count > 0 ? Signature.ClassLabels : FileLabels;

    private string[] FileLabels { get; init; } = [];

    private Func<Stream>? Open { get; init; }

    /// <summary>
    /// Runs the graph and returns the dimensions of one row of a tensor. Only a worker can do that. Without it, a plan assumes a width of
    /// 1 where the file declares none.
    /// </summary>
    public Func<IReadOnlyList<GraphInput>, string, IReadOnlyList<long>>? Measure { get; init; }

    /// <summary>Reads a version's file, which must outlive the result. The plan of the result is empty unless the graph was fine-tuned before.</summary>
    /// <exception cref="InvalidInputException">The file is malformed or too large.</exception>
    public static ModelStart Read(
        string version,
        Func<Stream> open,
        ModelSignature signature,
        DatasetVersionId? dataset
    )
    {
        try
        {
            var source = TrainableGraph.Read(open);
            using var file = open();
            var plan = PlanFile.Find(file) is { Graph: not null } earlier
                ? earlier
                : new ModelPlan([], [], 0, []);
            return new ModelStart(version, plan, dataset)
            {
                Graph = new(source, signature)
                {
                    FileLabels = plan.Graph is null ? ReadLabels(source.Model) : [],
                    Open = open,
                },
            };
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"{version} cannot be trained, because {error.Message}",
                error
            );
        }
    }

    /// <summary>Returns the graph with the loss that its file stores, and a signature that lists the loss and its targets.</summary>
    /// <exception cref="InvalidInputException">The stored loss is malformed.</exception>
    internal GraphStart WithLoss(string version)
    {
        if (Open is null || Source.Model.FindMetadata(StoredLoss.Key) is null)
            return this;

        try
        {
            var source = TrainableGraph.Of(StoredLoss.Restore(OnnxModel.Read(Open)));
            var before = Source.Model.Graph;
            var after = source.Model.Graph;
            return this with
            {
                Source = source,
                Signature = Signature with
                {
                    Inputs =
                    [
                        .. Signature.Inputs,
                        .. after
                            .Input.Skip(before.Input.Count)
                            .Select(input =>
                                PreprocessedInputs.SignatureOf(input) with
                                {
                                    Dimensions =
                                    [
                                        .. input.Type?.TensorType?.Shape?.Dim.Select(size =>
                                            size.DimParam
                                        ) ?? [],
                                    ],
                                }
                            ),
                    ],
                    Outputs =
                    [
                        .. Signature.Outputs,
                        .. after
                            .Output.Skip(before.Output.Count)
                            .Select(PreprocessedInputs.SignatureOf),
                    ],
                },
            };
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"{version} cannot be trained, because {error.Message}",
                error
            );
        }
    }

    private static string[] ReadLabels(OnnxModel model)
    {
        const string problem =
            $"its metadata '{LabelsKey}' is not a JSON array of distinct strings.";
        try
        {
            return
                JsonSerializer.Deserialize<string[]>(model.FindMetadata(LabelsKey) ?? "[]")
                    is { } labels
                && labels.OfType<string>().ToHashSet().Count == labels.Length
                ? labels
                : throw new InvalidDataException(problem);
        }
        catch (JsonException error)
        {
            throw new InvalidDataException(problem, error);
        }
    }
}
