using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// Tests whether a model is safe to batch: calls of varying row counts, sizes and magnitudes must get the same outputs alone as in a batch, in
/// any order. A model that does not pass runs unbatched.
/// </summary>
public sealed class BatchSafetyCheck
{
    /// <summary>
    /// The allowed difference, relative to the model's largest output for inputs of that magnitude. It covers only summation order, which can
    /// vary with batch size. 16-bit floats may differ by one ULP.
    /// </summary>
    public const double Tolerance = 1e-5;

    private const int MaxRounds = 60;
    private const int MinRounds = 6;
    private static readonly TimeSpan Enough = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TooLong = TimeSpan.FromSeconds(60);

    // Row counts of the calls in each test batch.
    private static readonly int[][] Patterns =
    [
        [1, 1],
        [1, 3, 2],
        [5, 1],
        [4, 4, 4],
        [1, 1, 1, 1, 1, 1, 1],
        [2, 7, 1, 1],
        [3, 3],
        [6, 1, 9],
    ];

    // Pairs small magnitudes with large ones, in both orders.
    private static readonly double[] Scales = [1, 100, 0.1, 4, 1_000];

    private readonly IInferenceSession _session;
    private readonly TimeProvider? _time;
    private readonly ProbeCalls _calls;
    private readonly Dictionary<(ProbeSetting, double), double[]> _largest = [];
    private readonly HashSet<int>[] _seen;
    private InvalidInputException? _rejection;

    private BatchSafetyCheck(IInferenceSession session, ProbeCalls calls, TimeProvider? time)
    {
        _session = session;
        _calls = calls;
        _time = time;
        _seen = [.. session.Signature.Outputs.Select(_ => new HashSet<int>())];
    }

    /// <param name="metadata">The model file's metadata, or null if unknown.</param>
    /// <param name="sample">The owner's sample inputs to build calls from, or null to use synthetic ones.</param>
    /// <param name="time">The clock used to shorten the check for a slow model, or null to run it in full.</param>
    /// <returns>The reason the version must not be batched, or null if batching is safe.</returns>
    public static string? Run(
        IInferenceSession session,
        ModelFileMetadata? metadata = null,
        IReadOnlyList<InferenceTensor>? sample = null,
        TimeProvider? time = null
    )
    {
        ArgumentNullException.ThrowIfNull(session);
        metadata ??= ModelFileMetadata.None;
        return BatchShapes.FindBatchingObstacle(session.Signature)
            ?? FindShapelessOutput(session)
            ?? (
                metadata.Coupling is { } type
                    ? $"the model's {type} operator computes across all rows of a batch"
                    : new BatchSafetyCheck(
                        session,
                        new ProbeCalls(session.Signature, metadata, sample),
                        time
                    ).Prove()
            );
    }

    private static string? FindShapelessOutput(IInferenceSession session) =>
        session.Signature.Outputs.FirstOrDefault(output => output.AnyRank) is { } shapeless
            ? $"output '{shapeless.Name}' has no shape in the model file"
            : null;

    private string? Prove()
    {
        var settings = _calls.Settings(Accepts);
        if (settings.Count == 0)
            return $"the model rejected the test inputs: {_rejection?.Message}";
        var began = _time?.GetTimestamp() ?? 0;
        var proofs = 0;
        for (var round = 0; round < MaxRounds; round++)
        {
            var elapsed = _time?.GetElapsedTime(began) ?? TimeSpan.Zero;
            if (elapsed > TooLong || (elapsed > Enough && proofs >= MinRounds))
                break;
            var (reason, isProof) = Compare(settings[round % settings.Count], round);
            if (reason is not null)
                return reason;
            proofs += isProof ? 1 : 0;
        }
        if (proofs < MinRounds)
            return "the model rejected most of the test inputs or took too long to process them";
        return Array.Exists(_seen, answers => answers.Count > 1)
            ? null
            : "the model returned the same output for all test inputs, so the batching check is inconclusive";
    }

    private (string? Reason, bool IsProof) Compare(ProbeSetting setting, int round)
    {
        var rows = Patterns[round % Patterns.Length];
        double[] scales = [.. rows.Select((_, i) => Scale(setting, i + round))];
        var calls = rows.Select((count, i) => _calls.Make(setting, count, scales[i])).ToArray();
        if (round % 2 == 1)
        {
            Array.Reverse(calls);
            Array.Reverse(scales);
        }
        var alone = calls.Select(TryRun).ToArray();
        var isWhole = Array.TrueForAll(alone, outputs => outputs is not null);
        int[] counts = [.. calls.Select(call => (int)call[0].Shape[0])];
        var together = TryRun(TensorBatches.Gather(calls, counts.Sum(), new TensorMemory()));
        if (together is null)
            return (
                isWhole
                    ? $"the model rejects a batch of requests that it accepts individually: {_rejection?.Message}"
                    : null,
                false
            );
        if (!isWhole)
            return ("the model accepts a request in a batch but rejects it individually", false);
        InferenceTensor[][] split;
        try
        {
            split = TensorBatches.Split(together, counts);
        }
        catch (InvalidDataException error)
        {
            return (
                $"the model's outputs do not have one row per input row: {error.Message.TrimEnd('.')}",
                false
            );
        }
        for (var call = 0; call < calls.Length; call++)
        {
            var largest = LargestOf(setting, scales[call]);
            for (var i = 0; i < together.Count; i++)
            {
                if (
                    !TensorCloseness.IsClose(alone[call]![i], split[call][i], Tolerance, largest[i])
                )
                    return (
                        $"output '{together[i].Name}' of a request depends on the other requests in the batch",
                        false
                    );
                _seen[i].Add(TensorCloseness.DigestOfFirst(alone[call]![i]));
            }
        }
        return (null, true);
    }

    private static double Scale(ProbeSetting setting, int index) =>
        setting.Kind == ProbeKind.Digits ? 1 : Scales[index % Scales.Length];

    // The model's largest outputs at an input magnitude, which set the scale for differences.
    private double[] LargestOf(ProbeSetting setting, double scale)
    {
        if (_largest.TryGetValue((setting, scale), out var known))
            return known;
        var outputs = TryRun(_calls.Make(setting, Patterns.Length, scale));
        double[] measured = outputs is null
            ? new double[_session.Signature.Outputs.Count]
            : [.. outputs.Select(TensorCloseness.Largest)];
        _largest[(setting, scale)] = measured;
        return measured;
    }

    private bool Accepts(IReadOnlyList<InferenceTensor> call) => TryRun(call) is not null;

    private IReadOnlyList<InferenceTensor>? TryRun(IReadOnlyList<InferenceTensor> call)
    {
        try
        {
            return _session.Run(call, []);
        }
        catch (InvalidInputException error)
        {
            _rejection = error;
            return null;
        }
    }
}
