using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving;

/// <summary>Inputs that a model accepts, found by trial without knowing their meaning.</summary>
/// <param name="Inputs">All inputs that have no default.</param>
public sealed record ModelProbe(
    IReadOnlyList<InferenceTensor> Inputs,
    IReadOnlyList<InferenceTensor> Outputs
)
{
    // A single row first, then the lengths that windows, downsampling and images need, then the same for the leading dimension.
    private static readonly (int Rows, int Length)[] Lengths =
    [
        (1, 1),
        (1, 2),
        (1, 3),
        (1, 4),
        (1, 8),
        (1, 16),
        (1, 32),
        (1, 64),
        (1, 128),
        (1, 224),
        (1, 256),
        (1, 512),
        (2, 2),
        (3, 3),
        (4, 4),
        (8, 8),
        (16, 16),
        (64, 64),
        (256, 256),
    ];

    private static readonly int[] Ranks = [1, 2, 0, 3, 4];

    private const int Variations = 31;

    // Enough for an image; larger probes would make each attempt slow.
    private const int MaxBytes = 32 << 20;

    // A file of a few bytes can declare inputs of gigabytes.
    private const int MaxTotalBytes = 64 << 20;

    /// <summary>Probes the model with zeros, ones and values from its graph, at increasing sizes.</summary>
    /// <param name="rejection">The engine's error for the first attempt: one row, with all other variable dimensions 1.</param>
    /// <returns>Null if the model rejected every probe.</returns>
    public static ModelProbe? Find(
        IInferenceSession session,
        ModelFileMetadata metadata,
        out InvalidInputException? rejection
    )
    {
        ArgumentNullException.ThrowIfNull(session);
        var known = new ProbeValues(metadata, seed: 1);
        rejection = null;

        var inputs = session
            .Signature.Inputs.Where(input =>
                !input.Optional || SignatureRegistry.IsComputed(session.Signature, input)
            )
            .ToList();
        var shapes = new ProbeShapes(session.Signature);
        var tried = new HashSet<string>();
        foreach (var rank in inputs.Exists(input => input.AnyRank) ? Ranks : [0])
        {
            foreach (var (rows, length) in Lengths)
            {
                var sizes = inputs.ConvertAll(input => shapes.Of(input, rows, length, rank));
                if (!tried.Add(string.Join(';', sizes.Select(size => string.Join(',', size)))))
                    continue;
                if (
                    rejection is not null
                    && inputs.Zip(sizes).Any(i => BlankTensor.Bytes(i.First, i.Second) > MaxBytes)
                )
                    continue;

                var bytes = inputs
                    .Zip(sizes, (input, size) => (double)BlankTensor.Bytes(input, size))
                    .Sum();
                if (bytes > MaxTotalBytes)
                {
                    foreach (var (input, size) in inputs.Zip(sizes))
                        BlankTensor.CheckSize(input, size);
                    rejection ??= new(
                        $"its smallest inputs have {bytes:N0} bytes, but synthetic inputs are limited to {MaxTotalBytes:N0}."
                    );
                    continue;
                }

                foreach (var call in Calls(inputs, sizes, known, rows))
                {
                    try
                    {
                        return new ModelProbe(call, session.Run(call, []));
                    }
                    catch (InvalidInputException error)
                    {
                        rejection ??= error;
                    }
                }
            }
        }
        return null;
    }

    /// <summary>Returns this run and others with random values of the same shapes, as many as the model accepts.</summary>
    public IReadOnlyList<ModelProbe> Vary(IInferenceSession session, ModelFileMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(session);
        var values = new ProbeValues(metadata, seed: 2);
        List<ModelProbe> runs = [this];
        var bytes = Inputs.Concat(Outputs).Sum(tensor => (long)tensor.Data.Length);
        for (var i = 0; i < Variations && i * bytes <= MaxTotalBytes; i++)
        {
            var kind = i % 2 == 0 ? ProbeKind.Rows : ProbeKind.Known;
            var scale = Math.Pow(10, i % 3);
            List<InferenceTensor> call =
            [
                .. session.Signature.Inputs.Zip(Inputs, (input, tensor) =>
                    values.Of(input, [.. tensor.Shape], kind, scale, rows: 1)
                ),
            ];
            if (TryRun(session, call) is { } run)
                runs.Add(run);
        }
        return runs;
    }

    /// <summary>Runs the model; null if it rejects the inputs.</summary>
    internal static ModelProbe? TryRun(
        IInferenceSession session,
        IReadOnlyList<InferenceTensor> inputs
    )
    {
        try
        {
            return new ModelProbe(inputs, session.Run(inputs, []));
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }

    private static IEnumerable<List<InferenceTensor>> Calls(
        List<TensorSignature> inputs,
        List<long[]> sizes,
        ProbeValues known,
        int rows
    )
    {
        var zeros = inputs.Zip(sizes, BlankTensor.Of).ToList();
        yield return zeros;
        yield return zeros.ConvertAll(ProbeValues.Ones);
        foreach (var kind in (ProbeKind[])[ProbeKind.Rows, ProbeKind.Known])
            yield return
            [
                .. inputs.Zip(sizes, (input, size) => known.Of(input, size, kind, 1, rows)),
            ];
    }
}
