using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Work.Tokens;

namespace OrleansMl.Gateway.Security;

/// <summary>Authenticates running scripts and notebooks. Nothing is cached, so a token stops working when its attempt ends.</summary>
internal sealed class TaskTokenAuthenticator(
    IGrainFactory grains,
    IProjects projects,
    KeyRing keys,
    LimitRegistry limits,
    TimeProvider time
)
{
    public static bool Accepts(string key) =>
        key.StartsWith(TaskToken.Prefix, StringComparison.Ordinal);

    /// <exception cref="RequestException">The token is not that of a running attempt, or its owner's key is no longer valid: 401.</exception>
    public async Task<Caller> ValidateAsync(string text, CancellationToken cancellationToken)
    {
        if (
            TaskToken.Parse(text) is not { } token
            || await TaskTokens.VerifyAsync(grains, token, cancellationToken) is not { } owner
        )
            throw RequestException.BadToken(
                "The task token is not valid. A task token expires when the task ends or restarts."
            );

        try
        {
            var key = owner.RequireValidKey(keys, time.GetUtcNow());
            return new Caller(owner.ToCodeGrant(projects.OwnerOf(token.Task)))
            {
                Task = (token.Task, token.Attempt),
                Limits = key is null
                    ? null
                    : limits.OfKey(key.Key.Id, key.Key.Limits, key.Revision),
            };
        }
        catch (AccessRefusedException error)
        {
            throw RequestException.BadToken(error.Message);
        }
    }
}
