using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Feedback;

/// <summary>Keeps a canary's step in one byte of a prediction's ID, so that its outcome counts in that step whenever it arrives.</summary>
public static class CanarySteps
{
    private const int Shift = 32;

    // Steps leave the upper three bits of the byte free.
    private const int TableFlag = 0xE0;

    // A policy has up to 20 steps, and the time after the promotion counts as one more.
    private const int MaxStep = 20;

    /// <summary>Returns the number of an ID that is yet to be signed.</summary>
    /// <param name="step">Null if no canary chose the version.</param>
    public static ulong Mark(int? step) => (ulong)(step + 1 ?? 0) << Shift;

    /// <summary>Adds to an ID that is yet to be signed that it is of a table's batch.</summary>
    public static PredictionId MarkAsTable(PredictionId id) =>
        new(id.Version, id.Experiment, id.Milliseconds, id.Number | ((ulong)TableFlag << Shift));

    public static bool IsOfTable(PredictionId id) =>
        ByteOf(id) is >= TableFlag and <= TableFlag + MaxStep + 1;

    public static int? Find(PredictionId id) =>
        id.Experiment > 0
        && ByteOf(id) - (IsOfTable(id) ? TableFlag : 0) - 1 is >= 0 and <= MaxStep and var step
            ? step
            : null;

    private static int ByteOf(PredictionId id) => (byte)(id.Number >> Shift);
}
