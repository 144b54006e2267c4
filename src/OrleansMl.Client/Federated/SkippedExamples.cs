using System.Globalization;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>The examples that an update leaves out.</summary>
/// <param name="Counts">The number of examples for each key of the update's metadata.</param>
/// <param name="Warnings">The messages for the app. They may quote values, so they are never sent.</param>
/// <param name="Flagged">Like <paramref name="Counts"/>, for the examples that were used despite a doubtful value.</param>
internal sealed record SkippedExamples(
    IReadOnlyDictionary<string, int> Counts,
    IReadOnlyList<string> Warnings,
    IReadOnlyDictionary<string, int>? Flagged = null
)
{
    /// <summary>Adds the counts to an update's metadata, unless the job is private: neither noise nor masks would protect them.</summary>
    public void AddTo(Dictionary<string, string> metadata, DevicePlan plan)
    {
        if (plan is not { Privacy: null, Secure: null })
            return;

        foreach (var (key, count) in Flagged is null ? Counts : Counts.Concat(Flagged))
            metadata[key] = count.ToString(CultureInfo.InvariantCulture);
    }
}
