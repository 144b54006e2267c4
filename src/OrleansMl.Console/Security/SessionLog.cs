using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Console.Security;

/// <summary>
/// Records sign-ins and sign-outs in the audit log. A sign-out's entry also tells every silo that the session has ended; the
/// shortest audit retention equals the longest session.
/// </summary>
internal sealed class SessionLog(IAuditLog audit, TimeProvider time)
{
    private const string Subject = "console";

    // The database's own retries last longer than a user waits for a page.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>Records a sign-in, or with a reason, that an authenticated user was denied.</summary>
    public Task RecordSignInAsync(HttpContext context, string user, string? denial = null) =>
        RecordAsync(
            context,
            new AuditEntry(
                user,
                "console.sign-in",
                Subject,
                denial is null ? AuditOutcome.Done : AuditOutcome.Refused,
                denial ?? ""
            )
        );

    /// <summary>Records that a session has ended.</summary>
    public Task RecordSignOutAsync(HttpContext context, string user, string session) =>
        RecordAsync(context, new AuditEntry(user, "console.sign-out", Subject, Request: session));

    /// <summary>Checks whether a session's user has signed out.</summary>
    /// <exception cref="UnavailableException">The database does not respond.</exception>
    public async Task<bool> IsSignedOutAsync(string session, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        try
        {
            var query = new AuditQuery(Request: session, Limit: 1);
            return (await audit.ListAsync(query, either.Token)).Count > 0;
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new UnavailableException(
                $"The database did not respond within {Timeout.TotalSeconds:0} s, so the session cannot be verified. See GET /health for this silo's problems.",
                error
            );
        }
    }

    private Task RecordAsync(HttpContext context, AuditEntry entry) =>
        audit.RecordAsync(
            entry with
            {
                Origin = context.Connection.RemoteIpAddress?.ToString() ?? "",
            },
            context.RequestAborted
        );
}
