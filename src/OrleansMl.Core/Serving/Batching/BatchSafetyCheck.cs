using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// Tries whether calls of a model may be run together: calls of several rows, sizes and magnitudes must get alone what they get beside others,
/// in any order. A model for which that is not proved runs its calls one by one.
/// </summary>
public sealed class BatchSafetyCheck
{
    /// <summary>
    /// Largest difference of a number, in parts of the largest that the model gives for inputs of that magnitude: additions may be done in another order
    /// in a run of another size, nothing else may differ. Numbers of 16 bits may differ by one in their last place.
    /// </summary>
    public const double Tolerance = 1e-5;

    private const int MostRounds = 60;
    private const int LeastRounds = 6;
    private static readonly TimeSpan Enough = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TooLong = TimeSpan.FromSeconds(60);

    // Rows of the calls that are run together.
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

    // Small beside large, each way round.
    private static readonly double[] Scales = [1, 100, 0.1, 4, 1_000];

    private readonly IInferenceSession _session;
    private readonly TimeProvider? _time;
    private readonly ProbeCalls _calls;
    private readonly Dictionary<(ProbeSetting, double), double[]> _largest = [];
    private readonly HashSet<int>[] _seen;
    private InvalidInputException? _refusal;

    private BatchSafetyCheck(IInferenceSession session, ProbeCalls calls, TimeProvider? time)
    {
        _session = session;
        _calls = calls;
        _time = time;
        _seen = [.. session.Signature.Outputs.Select(_ => new HashSet<int>())];
    }

    /// <summary>Tries.</summary>
    /// <param name="session">The model.</param>
    /// <param name="facts">What its file tells; null: nothing is known.</param>
    /// <param name="sample">Inputs that its owner gave, from whose rows the calls are made; null: they are made up.</param>
    /// <param name="time">Ends the trial of a slow model sooner; null: all of it is done.</param>
    /// <returns>Why the version must not be batched; null: it may.</returns>
    public static string? Run(
        IInferenceSession session,
        ModelFileMetadata? facts = null,
        IReadOnlyList<InferenceTensor>? sample = null,
        TimeProvider? time = null
    )
    {
        ArgumentNullException.ThrowIfNull(session);
        facts ??= ModelFileMetadata.None;
        return BatchShapes.FindBatchingObstacle(session.Signature)
            ?? FindShapelessOutput(session)
            ?? (
                facts.Coupling is { } type
                    ? $"the model's {type} operator computes across all rows of a batch"
                    : new BatchSafetyCheck(
                        session,
                        new ProbeCalls(session.Signature, facts, sample),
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
        var settings = _calls.Settings(Takes);
        if (settings.Count == 0)
            return $"the model rejected the test inputs: {_refusal?.Message}";
        var began = _time?.GetTimestamp() ?? 0;
        var proofs = 0;
        for (var round = 0; round < MostRounds; round++)
        {
            var elapsed = _time?.GetElapsedTime(began) ?? TimeSpan.Zero;
            if (elapsed > TooLong || (elapsed > Enough && proofs >= LeastRounds))
                break;
            var (reason, isProof) = Compare(settings[round % settings.Count], round);
            if (reason is not null)
                return reason;
            proofs += isProof ? 1 : 0;
        }
        if (proofs < LeastRounds)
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
                    ? $"the model rejects a batch of requests that it accepts individually: {_refusal?.Message}"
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

    // What the model gives for numbers of a magnitude: beside it a difference is large or small.
    private double[] LargestOf(ProbeSetting setting, double scale)
    {
        if (_largest.TryGetValue((setting, scale), out var known))
            return known;
        var outputs = TryRun(_calls.Make(setting, Patterns.Length, scale));
        return _largest[(setting, scale)] = outputs is null
            ? new double[_session.Signature.Outputs.Count]
            : [.. outputs.Select(TensorCloseness.Largest)];
    }

    private bool Takes(IReadOnlyList<InferenceTensor> call) => TryRun(call) is not null;

    private IReadOnlyList<InferenceTensor>? TryRun(IReadOnlyList<InferenceTensor> call)
    {
        try
        {
            return _session.Run(call, []);
        }
        catch (InvalidInputException error)
        {
            _refusal = error;
            return null;
        }
    }
}
