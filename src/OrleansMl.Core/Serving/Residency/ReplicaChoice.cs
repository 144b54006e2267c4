using System.Text;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Residency;

/// <summary>
/// Picks a serving silo for a request received by a non-serving one. Prefers the least busy warm silo and adds a replica when all are busy. If
/// none is warm, all callers pick the same silo, so the version loads once.
/// </summary>
public static class ReplicaChoice
{
    /// <param name="silos">Silos that serve; at least one.</param>
    /// <param name="busyAt">The number of in-flight requests at which a silo counts as busy.</param>
    /// <returns>The index of the silo.</returns>
    public static int Choose(
        ModelVersionId version,
        IReadOnlyList<ReplicaCandidate> silos,
        int busyAt
    )
    {
        ArgumentNullException.ThrowIfNull(silos);
        if (silos.Count == 0)
            throw new ArgumentException(
                "Cannot choose a silo: the list of silos is empty.",
                nameof(silos)
            );
        int warm = -1,
            cold = -1;
        for (var i = 0; i < silos.Count; i++)
        {
            if (silos[i].Warm)
            {
                if (warm < 0 || silos[i].Calls < silos[warm].Calls)
                    warm = i;
            }
            else if (cold < 0 || Rank(version, silos[i].Name) > Rank(version, silos[cold].Name))
            {
                cold = i;
            }
        }
        return warm < 0 || (cold >= 0 && silos[warm].Calls >= busyAt) ? cold : warm;
    }

    // Rendezvous hashing: uniform, and identical in every process.
    private static ulong Rank(ModelVersionId version, string silo)
    {
        var hash = 14695981039346656037UL;
        foreach (var value in Encoding.UTF8.GetBytes($"{version} {silo}"))
            hash = (hash ^ value) * 1099511628211UL;
        // Without this mixing, the last bytes would barely affect the high bits.
        hash ^= hash >> 33;
        hash *= 0xff51afd7ed558ccdUL;
        return hash ^ (hash >> 33);
    }
}
