using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Tracking.Mirroring;

/// <summary>Derives the tracked-run IDs of the cluster's own runs, so that copying one twice updates the same tracked run.</summary>
public static class MirroredRunIds
{
    /// <summary>Returns the ID of a training run's copy.</summary>
    public static string OfTrainingRun(string run) => Hash($"run/{run}");

    /// <summary>Returns the ID of a search's copy. It includes the time, because a task's ID can be used again once the task has expired.</summary>
    public static string OfSearch(WorkSnapshot search) =>
        Hash($"search/{search.Id}/{search.SubmittedAt.UtcTicks}");

    /// <summary>Returns the ID of a trial's copy.</summary>
    public static string OfTrial(WorkSnapshot search, int trial) =>
        Hash($"trial/{OfSearch(search)}/{trial}");

    private static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
}
