using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Makes the calls of a <see cref="BatchSafetyCheck"/>, the same ones in every trial of a model.</summary>
internal sealed class ProbeCalls(
    ModelSignature signature,
    ModelFileMetadata metadata,
    IReadOnlyList<InferenceTensor>? sample
)
{
    private const int Seed = 20;
    private const int MaxLengths = 2;

    // Multi-step sequences reveal more than single steps. The sizes that windows and images need come last.
    private static readonly int[] Lengths = [6, 1, 8, 3, 2, 16, 32, 64, 128, 224, 256, 512];

    private readonly IReadOnlyList<TensorSignature> _inputs =
    [
        .. signature.Inputs.Where(input => !input.Optional),
    ];
    private readonly ProbeShapes _shapes = new(signature);
    private readonly ProbeValues _values = new(metadata, Seed);
    private readonly Random _random = new(Seed);

    /// <summary>Finds the probe settings that the model accepts.</summary>
    /// <param name="takes">Tests whether the model accepts a call.</param>
    public IReadOnlyList<ProbeSetting> Settings(Func<IReadOnlyList<InferenceTensor>, bool> takes)
    {
        var isOpen = _inputs.Any(input =>
            _shapes.Of(input, 1, 1, 0).SequenceEqual(_shapes.Of(input, 1, 2, 0)) is false
        );
        var settings = new List<ProbeSetting>();
        foreach (var length in isOpen ? Lengths : [1])
        {
            settings.AddRange(
                Enum.GetValues<ProbeKind>()
                    .Select(kind => new ProbeSetting(kind, length, IsSample: false))
                    .Where(setting => takes(Make(setting, 4, 1)))
            );
            if (settings.DistinctBy(setting => setting.Length).Count() == MaxLengths)
                break;
        }
        // Zeros reveal the least, so use them only if nothing else is accepted.
        if (settings.Exists(setting => setting.Kind != ProbeKind.Zeros))
            settings.RemoveAll(setting => setting.Kind == ProbeKind.Zeros);
        if (sample is not null)
            settings.Insert(0, new ProbeSetting(ProbeKind.Zeros, 0, IsSample: true));
        return settings;
    }

    /// <summary>Builds a probe call.</summary>
    /// <param name="scale">The magnitude of the values.</param>
    public IReadOnlyList<InferenceTensor> Make(ProbeSetting setting, int rows, double scale) =>
        setting.IsSample
            ? FromSample(rows)
            :
            [
                .. _inputs.Select(input =>
                    _values.Of(
                        input,
                        _shapes.Of(input, rows, setting.Length, 0),
                        setting.Kind,
                        scale,
                        rows
                    )
                ),
            ];

    private InferenceTensor[] FromSample(int rows)
    {
        var all = (int)sample![0].Shape[0];
        int[] chosen = [.. Enumerable.Range(0, rows).Select(_ => _random.Next(all))];
        // Split the sample into single rows, then recombine the chosen ones.
        var single = TensorBatches.Split(sample, [.. Enumerable.Repeat(1, all)]);
        return TensorBatches.Gather(
            [.. chosen.Select(row => (IReadOnlyList<InferenceTensor>)single[row])],
            rows,
            new TensorMemory()
        );
    }
}
