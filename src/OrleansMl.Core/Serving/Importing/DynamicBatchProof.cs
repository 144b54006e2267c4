using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Core.Serving.Importing;

/// <summary>
/// Records what a model with a fixed batch size returns for distinct random rows, and checks that a rewritten model returns the same for
/// each row in batches of other sizes and in another order.
/// </summary>
public sealed class DynamicBatchProof
{
    /// <summary>The largest difference, relative to the output's largest value. The runtime fuses the two graphs differently.</summary>
    private const double Tolerance = 1e-4;

    private const int MinRows = 3;

    /// <summary>The sizes tried for the other open dimensions: sequences first, then images.</summary>
    private static readonly int[] Lengths = [7, 5, 32, 64, 224, 256];

    /// <summary>Integers stay below <c>Range</c>, because an embedding table may have only two entries.</summary>
    private static readonly (ProbeKind Kind, int Range, double Scale)[] Values =
    [
        (ProbeKind.Rows, 10, 1),
        (ProbeKind.Rows, 2, 1),
        (ProbeKind.Known, 2, 1),
        (ProbeKind.Rows, 2, 100),
    ];

    private readonly int _size;

    /// <summary>For each size of the open dimensions, the inputs and outputs of single rows.</summary>
    private readonly List<List<ModelProbe>> _recorded;

    private DynamicBatchProof(int size, List<List<ModelProbe>> recorded)
    {
        _size = size;
        _recorded = recorded;
    }

    /// <summary>Inputs that the original model accepts.</summary>
    public IReadOnlyList<InferenceTensor> Example =>
        Stack(_recorded[0].Take(_size).Select(row => row.Inputs));

    /// <summary>Returns the size at which the first dimension of all inputs is fixed; null if there is no such size, or the inputs are plain vectors.</summary>
    public static int? FindFixedSize(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        var inputs = signature.Inputs.Where(input => !input.Optional).ToList();
        return
            inputs is [{ Shape: [> 0 and <= int.MaxValue and var size, ..] }, ..]
            && inputs.TrueForAll(input => input.Shape is [var first, ..] && first == size)
            && (size == 1 || inputs.Exists(input => input.Shape.Count > 1))
            ? (int)size
            : null;
    }

    /// <summary>Runs the original model.</summary>
    /// <exception cref="InvalidDataException">No comparison is possible. The message is a clause.</exception>
    public static DynamicBatchProof Record(IInferenceSession session, ModelFileMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(session);
        var signature = session.Signature;
        if (FindObstacle(signature) is { } obstacle)
            throw new InvalidDataException(obstacle);

        // A second length shows that the rewrite has not fixed a dimension that was open.
        var isOpen = signature.Inputs.Any(input => input.Shape.Contains(-1));
        var size = (int)signature.Inputs[0].Shape[0];
        var values = new ProbeValues(metadata, seed: 3);
        var recorded = Lengths
            .Take(isOpen ? Lengths.Length : 1)
            .Select(length =>
                Values
                    .Select(each => Run(session, size, input => Create(input, length, each)))
                    .FirstOrDefault(AreDistinct)
            )
            .OfType<List<ModelProbe>>()
            .Take(2)
            .ToList();
        return recorded.Count == (isOpen ? 2 : 1)
            ? new DynamicBatchProof(size, recorded)
            : throw new InvalidDataException(
                "the model rejected random inputs or returned the same outputs for all of them."
            );

        InferenceTensor Create(
            TensorSignature input,
            int length,
            (ProbeKind Kind, int Range, double Scale) setting
        )
        {
            long[] shape = [.. input.Shape.Select(each => each < 0 ? length : each)];
            return values.Of(input, shape, setting.Kind, setting.Scale, setting.Range);
        }
    }

    /// <summary>Runs the rewritten model, and returns the batch sizes that were compared.</summary>
    /// <exception cref="InvalidDataException">An output differs. The message is a clause.</exception>
    /// <exception cref="Contracts.InvalidInputException">The rewritten model fails.</exception>
    public IReadOnlyList<int> Verify(IInferenceSession session)
    {
        ArgumentNullException.ThrowIfNull(session);
        int[] sizes = [.. Enumerable.Range(1, MinRows).Append(_size).Distinct()];
        foreach (var (rows, size) in _recorded.SelectMany(rows => sizes.Select(n => (rows, n))))
        {
            var batch = rows.TakeLast(size).Reverse().ToList();
            var expected = Stack(batch.Select(row => row.Outputs));
            var actual = session.Run(Stack(batch.Select(row => row.Inputs)), []);
            foreach (var (wanted, got) in expected.Zip(actual))
            {
                if (!TensorCloseness.IsClose(wanted, got, Tolerance, usual: 0))
                    throw new InvalidDataException(
                        $"the output '{wanted.Name}' changed when the rewritten graph ran a batch of {size}."
                    );
            }
        }
        return sizes;
    }

    private static string? FindObstacle(ModelSignature signature)
    {
        if (signature.Inputs.FirstOrDefault(input => input.Optional) is { } optional)
            return $"the input '{optional.Name}' has a default value.";
        if (signature.Outputs.FirstOrDefault(output => output.AnyRank) is { } shapeless)
            return $"the output '{shapeless.Name}' has no shape in the model file.";

        return signature.Inputs.Any(input =>
            input.Dimensions?.Contains(MeasuredSignature.RowsDimension) == true
        )
            ? $"another dimension is named '{MeasuredSignature.RowsDimension}'."
            : null;
    }

    /// <summary>Returns the rows of some runs; none if the model rejects the inputs.</summary>
    private static List<ModelProbe> Run(
        IInferenceSession session,
        int size,
        Func<TensorSignature, InferenceTensor> create
    )
    {
        int[] ones = [.. Enumerable.Repeat(1, size)];
        List<ModelProbe> rows = [];
        while (rows.Count < MinRows)
        {
            if (
                ModelProbe.TryRun(session, [.. session.Signature.Inputs.Select(create)])
                is not { } run
            )
                return [];

            rows.AddRange(
                TensorBatches
                    .Split(run.Inputs, ones)
                    .Zip(TensorBatches.Split(run.Outputs, ones), (x, y) => new ModelProbe(x, y))
            );
        }
        return rows;
    }

    // With equal rows, mixing them up would go unnoticed.
    private static bool AreDistinct(List<ModelProbe> rows) =>
        rows.TakeLast(MinRows)
            .Any(row =>
                row.Outputs.Zip(rows[^1].Outputs)
                    .Any(pair => !TensorCloseness.IsClose(pair.First, pair.Second, Tolerance, 0))
            );

    private static InferenceTensor[] Stack(IEnumerable<IReadOnlyList<InferenceTensor>> rows)
    {
        List<IReadOnlyList<InferenceTensor>> all = [.. rows];
        return TensorBatches.Gather(all, all.Count, new TensorMemory());
    }
}
