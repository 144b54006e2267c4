using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>Records a model's outputs on the CPU, and compares an accelerator's outputs with them.</summary>
public sealed class AcceleratorParity
{
    /// <summary>The allowed difference, relative to the output's largest magnitude if that exceeds 1, and otherwise absolute.</summary>
    public const double Tolerance = 1e-4;

    /// <summary>The tolerance for 16-bit outputs and models, which the CPU computes with 32-bit intermediate values.</summary>
    public const double HalfTolerance = 1e-2;

    private const int Rows = 3;

    private readonly List<ModelProbe> _runs;
    private readonly ModelProbe? _oneRow;
    private readonly int _maxRows;

    private AcceleratorParity(List<ModelProbe> runs, ModelProbe? oneRow, int maxRows)
    {
        _runs = runs;
        _oneRow = oneRow;
        _maxRows = maxRows;
    }

    /// <summary>Runs the sample and synthetic inputs on the CPU.</summary>
    /// <exception cref="AcceleratorException">The model rejects all of them, so nothing can be compared.</exception>
    public static AcceleratorParity Record(
        IInferenceSession cpu,
        ModelFileMetadata metadata,
        AcceleratorLoadOptions options
    )
    {
        ArgumentNullException.ThrowIfNull(cpu);
        ArgumentNullException.ThrowIfNull(options);
        var calls = new ProbeCalls(cpu.Signature, metadata, sample: null);
        var inputs = calls
            .Settings(call => ModelProbe.TryRun(cpu, call) is not null)
            .Select(setting => calls.Make(setting, Rows, scale: 1));
        if (options.Sample is { } sample)
            inputs = inputs.Prepend(sample);

        List<ModelProbe> runs =
        [
            .. inputs.Select(call => ModelProbe.TryRun(cpu, call)).OfType<ModelProbe>(),
        ];
        if (runs.Count == 0)
            runs.Add(
                ModelProbe.Find(cpu, metadata, out var rejection)
                    ?? throw new AcceleratorException(
                        AcceleratorFault.Unsupported,
                        $"The model's outputs on {options.Device} cannot be compared with the CPU's, because it rejects synthetic inputs: {rejection?.Message}"
                    )
            );

        var oneRow =
            options.MaxRows > 0 ? ModelProbe.TryRun(cpu, RepeatFirstRow(runs[0].Inputs, 1)) : null;
        return new AcceleratorParity(runs, oneRow, options.MaxRows);
    }

    /// <summary>Repeats the recorded runs on an accelerator, and runs each padded batch size once, which also warms it up.</summary>
    /// <returns>The largest difference.</returns>
    /// <exception cref="AcceleratorException">An output differs, or the accelerator failed.</exception>
    public double Verify(IInferenceSession session, string accelerator, bool hasHalfWeights = false)
    {
        ArgumentNullException.ThrowIfNull(session);
        // The largest batch comes first, so that the smaller ones reuse its memory.
        var batches = _oneRow is null
            ? []
            : PaddedSizes
                .UpTo(_maxRows)
                .Reverse()
                .Select(rows => new ModelProbe(
                    RepeatFirstRow(_oneRow.Inputs, rows),
                    RepeatFirstRow(_oneRow.Outputs, rows)
                ));
        return batches
            .Concat(_runs)
            .SelectMany(run => run.Outputs.Zip(session.Run(run.Inputs, [])))
            .Max(pair => Compare(pair.First, pair.Second, accelerator, hasHalfWeights));
    }

    private static InferenceTensor[] RepeatFirstRow(
        IReadOnlyList<InferenceTensor> tensors,
        int rows
    ) => [.. tensors.Select(tensor => TensorRows.Take(tensor, new int[rows]))];

    private static double Compare(
        InferenceTensor cpu,
        InferenceTensor actual,
        string accelerator,
        bool hasHalfWeights
    )
    {
        if (!cpu.Shape.SequenceEqual(actual.Shape))
            throw Differs(
                $"has the shape [{string.Join(", ", actual.Shape)}], expected [{string.Join(", ", cpu.Shape)}]"
            );
        if (cpu.Data.Span.SequenceEqual(actual.Data.Span))
            return 0;
        if (
            TensorCloseness.Numbers(cpu) is not { } expected
            || TensorCloseness.Numbers(actual) is not { } received
        )
            throw Differs("has other values");

        var tolerance =
            hasHalfWeights || cpu.Datatype is "FP16" or "BF16" ? HalfTolerance : Tolerance;
        var scale = Math.Max(1, TensorCloseness.Largest(cpu));
        var largest = 0.0;
        for (var i = 0; i < expected.Length; i++)
        {
            var difference = expected[i].Equals(received[i])
                ? 0
                : Math.Abs(expected[i] - received[i]) / scale;
            // The negated comparison also rejects NaN.
            if (!(difference <= tolerance))
                throw Differs(
                    $"is {received[i]:G7} at element {i}, expected {expected[i]:G7} within {tolerance * scale:G2}"
                );
            largest = Math.Max(largest, difference);
        }
        return largest;

        AcceleratorException Differs(string how) =>
            new(
                AcceleratorFault.Unsupported,
                $"The model's outputs on {accelerator} differ from the CPU's: '{cpu.Name}' {how}."
            );
    }
}
