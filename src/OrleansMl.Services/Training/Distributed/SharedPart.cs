using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Training.Distributed;

/// <summary>The ask for a slot that trains with the one that leads.</summary>
/// <param name="Run">The run.</param>
/// <param name="Attempt">Its attempt.</param>
/// <param name="Place">The slot's place, from 1.</param>
public sealed record SharedPart(TrainingRunId Run, int Attempt, int Place)
{
    /// <summary>The kind of work.</summary>
    public const string Kind = "training-part";

    /// <summary>The id of the work that asks for a slot. Runs' ids may be as long as ids of work: it is cut where nothing is lost.</summary>
    public static string WorkOf(TrainingRunId run, int attempt, int place)
    {
        var suffix = $".{attempt}.{place}";
        if (run.Value.Length + suffix.Length <= ResourceName.MaxLength)
            return run.Value + suffix;

        // The beginning is kept, because it may name the run's project.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(run.Value)));
        return $"{run.Value[..40]}-{hash[..40]}{suffix}";
    }

    /// <summary>Where the slots of an attempt meet.</summary>
    public static string KeyOf(TrainingRunId run, int attempt) => $"{run}/{attempt}";
}
