using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Security;

/// <summary>
/// Audits a call before and after its endpoint runs. The first record is durable before any change; if it cannot be written, the call is
/// rejected with 503. If the second fails, the change remains and the log shows "asked".
/// </summary>
internal sealed partial class AuditRecorder(
    IAuditLog log,
    IProjects projects,
    ILogger<AuditRecorder> logger,
    IDiskReserve? reserve = null
)
{
    public async Task RunAsync(
        HttpContext context,
        AuditedAction action,
        Caller caller,
        RequestException? rejection,
        RequestDelegate next
    )
    {
        var entry = new AuditEntry(
            caller.Id,
            action.Action!,
            SubjectOf(action, context),
            AuditOutcome.Asked,
            $"{context.Request.Method} {context.Request.Path}",
            context.Connection.RemoteIpAddress?.ToString() ?? "",
            Guid.NewGuid().ToString("N")
        );
        if (rejection is not null)
        {
            await FinishAsync(entry, AuditOutcome.Refused, rejection.Message);
            throw rejection;
        }
        // A call that frees space must be possible on a full disk, and this record is its first write.
        if (entry.Action.Split('.') is [.., "delete" or "purge"] or ["storage" or "retention", ..])
            reserve?.ReleaseIfFull();

        await log.RecordAsync(entry, context.RequestAborted);
        var trail = new AuditTrail();
        context.Features.Set(trail);
        try
        {
            await next(context);
        }
        catch (Exception error)
        {
            await FinishAsync(entry, ErrorResult.Of(error));
            throw;
        }
        entry = entry with { Subject = trail.Subject ?? entry.Subject };
        if (trail.Failure is { } failure)
        {
            await FinishAsync(entry, failure);
            return;
        }
        var status = context.Response.StatusCode;
        await FinishAsync(
            entry,
            status < 400 ? AuditOutcome.Done
                : status < 500 ? AuditOutcome.Refused
                : AuditOutcome.Failed,
            trail.Detail.Length > 0 ? trail.Detail : $"{status}"
        );
    }

    private string SubjectOf(AuditedAction action, HttpContext context)
    {
        if (action.Value is null || context.Request.RouteValues[action.Value] is not { } name)
            return action.Kind;

        // A consumer group's name has no project prefix, so its topic is added to file the record under the right project.
        var resource = RouteRule.Of(context.GetEndpoint()).NameIn(context);
        return resource.Length == 0 || projects.OwnerOf(resource) == projects.OwnerOf($"{name}")
            ? $"{action.Kind}/{name}"
            : $"{action.Kind}/{resource}/{name}";
    }

    private Task FinishAsync(AuditEntry entry, ErrorResult errorResult) =>
        FinishAsync(
            entry,
            errorResult.Status < 500 ? AuditOutcome.Refused : AuditOutcome.Failed,
            $"{errorResult.Status} {errorResult.Body.Code}: {errorResult.Body.Error}"
        );

    // During an outage, the response does not wait for the record, which is written when the database returns.
    private async Task FinishAsync(AuditEntry entry, AuditOutcome outcome, string detail) =>
        await OutageDeadline
            .LimitAsync(OutageDeadline.RunWithoutAsync(() => RecordAsync(entry, outcome, detail)))
            .ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext
            );

    private async Task RecordAsync(AuditEntry entry, AuditOutcome outcome, string detail)
    {
        try
        {
            // Ignore the caller's token, so that a disconnect cannot leave the record without an outcome.
            await log.RecordAsync(
                entry with
                {
                    Outcome = outcome,
                    Detail = detail,
                },
                CancellationToken.None
            );
        }
        catch (Exception error)
        {
            LogUnfinished(entry.Request, entry.Action, entry.Subject, outcome, error);
        }
    }

    [LoggerMessage(
        LogLevel.Error,
        "The audit log could not record the outcome of request {Request}: {Action} on {Subject} was {Outcome}."
    )]
    private partial void LogUnfinished(
        string request,
        string action,
        string subject,
        AuditOutcome outcome,
        Exception error
    );
}
