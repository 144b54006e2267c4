using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Keeps a canary's step in one byte of a prediction's ID, so that its outcome counts in that step whenever it arrives.</summary>
public static class CanarySteps
{
    private const int Shift = 32;
    private const ulong Mask = 0xFFUL << Shift;

    // A policy has up to 20 steps, and the time after the promotion counts as one more.
    private const int MaxStep = 20;

    /// <summary>Returns the unique number of an ID.</summary>
    /// <param name="step">Null if no canary chose the version.</param>
    public static ulong Mark(ulong random, int? step) =>
        (random & ~Mask) | ((ulong)(step + 1 ?? 0) << Shift);

    public static int? Find(PredictionId id) =>
        id.Experiment > 0
        && (int)((id.Number & Mask) >> Shift) - 1 is >= 0 and <= MaxStep and var step
            ? step
            : null;
}
