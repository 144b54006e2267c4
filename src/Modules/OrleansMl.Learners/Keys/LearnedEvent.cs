using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Keys;

/// <summary>How an event entered its key's sums.</summary>
/// <param name="Predicted">The key's prediction before the event.</param>
/// <param name="Moment">The weight times the actual number or log-odds.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct LearnedEvent(
    double Predicted,
    bool IsLimited,
    double Weight,
    double Moment
);
