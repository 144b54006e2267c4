using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>A request for a follower slot in distributed training.</summary>
/// <param name="Place">The slot's rank, from 1.</param>
public sealed record SharedPart(TrainingRunId Run, int Attempt, int Place)
{
    public const string Kind = "training-part";

    /// <summary>Builds the follower task's ID. A run ID may already have the maximum length, so it is shortened without losing uniqueness.</summary>
    public static string WorkOf(TrainingRunId run, int attempt, int place)
    {
        var suffix = $".{attempt}.{place}";
        if (run.Value.Length + suffix.Length <= ResourceName.MaxLength)
            return run.Value + suffix;

        // The beginning is kept, because it may name the run's project.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(run.Value)));
        return $"{run.Value[..40]}-{hash[..40]}{suffix}";
    }

    /// <summary>Returns the key of an attempt's rendezvous grain.</summary>
    public static string KeyOf(TrainingRunId run, int attempt) => $"{run}/{attempt}";
}
