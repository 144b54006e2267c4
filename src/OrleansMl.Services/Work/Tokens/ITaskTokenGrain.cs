using Orleans.Concurrency;

namespace OrleansMl.Services.Work.Tokens;

/// <summary>Verifies the tokens of a task's attempts. Implemented by the task's grain.</summary>
[Alias("oml.ITaskTokenGrain")]
internal interface ITaskTokenGrain : IGrainWithStringKey
{
    /// <summary>Returns the task's owner as JSON if the token belongs to the running attempt, and otherwise null.</summary>
    [AlwaysInterleave]
    [Alias("VerifyToken")]
    Task<string?> VerifyTokenAsync(int attempt, string proof, CancellationToken cancellationToken);
}
