using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Batch scoring jobs compute predictions in the background. These options limit the jobs and set how long their results are kept.
/// </summary>
public sealed class ScoringOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Jobs";

    /// <summary>
    /// Maximum concurrent jobs on this silo; with 0, this silo runs no jobs. Jobs share the inference threads with online requests, and
    /// each job uses at most one of those threads. Default 1.
    /// </summary>
    [Range(0, 256)]
    public int Slots { get; set; } = 1;

    /// <summary>
    /// Rows per model call. Larger batches need fewer calls, but make online requests wait longer. Large jobs of small tabular models use
    /// eight times as many, unless the model is monitored or has limits. Default 256.
    /// </summary>
    [Range(1, 65_536)]
    public int BatchRows { get; set; } = 256;

    /// <summary>Maximum queued jobs per project; further ones are rejected. Default 10,000.</summary>
    [Range(1, 1_000_000)]
    public int QueueLimit { get; set; } = 10_000;

    /// <summary>
    /// Maximum number of times that a job is attempted when its model or storage is unavailable. Attempts that are interrupted by a silo
    /// failure do not count towards the limit. Default 5.
    /// </summary>
    [Range(1, 1_000)]
    public int MaxAttempts { get; set; } = 5;

    /// <summary>How long a job's results are kept, unless the job specifies its own retention. Default 7 days.</summary>
    [Range(60, 315_360_000)]
    public TimeSpan KeepResults { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// Maximum chunks per job. A job scores its rows in chunks of <c>chunk_rows</c> rows, and saves a checkpoint after each chunk. The
    /// number of chunks is limited because each one enlarges the job's stored record. A job with more than <c>MaxChunks</c> ×
    /// <c>chunk_rows</c> rows to score is rejected. Default 5,000.
    /// </summary>
    [Range(1, 100_000)]
    public int MaxChunks { get; set; } = 5_000;
}
