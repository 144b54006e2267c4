using OrleansMl.Core.Security.Tasks;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work.Tokens;

/// <summary>Verifies the tokens with which running code calls the cluster.</summary>
public static class TaskTokens
{
    /// <summary>Returns the task's owner, or null if the token is not that of a running attempt.</summary>
    public static async Task<TaskOwner?> VerifyAsync(
        IGrainFactory grains,
        TaskToken token,
        CancellationToken cancellationToken
    )
    {
        var task = grains.GetGrain<ITaskTokenGrain>(token.Task);
        var owner = await SiloFailures.RetryAsync(() =>
            task.VerifyTokenAsync(token.Attempt, token.Proof, cancellationToken)
        );
        return owner is null ? null : TaskOwner.FromJson(owner);
    }
}
