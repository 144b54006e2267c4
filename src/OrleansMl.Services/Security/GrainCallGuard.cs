using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.Invocation;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Tasks;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Security;

/// <summary>
/// Authorizes every call to a grain or system target on this silo. Calls with a silo proof pass. All others are treated as client calls, since
/// clients can forge the sender, and need a token that permits the method. Methods that declare no permission are denied.
/// </summary>
internal sealed partial class GrainCallGuard(
    ClusterKeyRing keys,
    ClusterTokens tokens,
    AccessPolicy policy,
    ModelScopeGuard scope,
    IAuditLog audit,
    IOptions<ClusterOptions> cluster,
    ILogger<GrainCallGuard> logger
) : IIncomingGrainCallFilter
{
    // Orleans clients need the cluster manifest (silo addresses and grain type names) to connect.
    private const string Manifest = "Orleans.Runtime.IClusterManifestSystemTarget";
    private const string Cancellation = "Orleans.Runtime.IGrainCallCancellationExtension";
    private const string CancellationSources = "Orleans.Runtime.ICancellationSourcesExtension";

    private readonly ConcurrentDictionary<MethodInfo, GrainMethodRule> _rules = new();

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (keys.IsProof(RequestContext.Get(GrainCallHeaders.Proof)))
            return context.Invoke();
        // A grain timer tick is an in-process object that no message can forge.
        if (ReferenceEquals(context.Request.GetTarget(), context.Request))
            return context.Invoke();
        return CheckAsync(context);
    }

    private async Task CheckAsync(IIncomingGrainCallContext context)
    {
        try
        {
            await AuthorizeAsync(context);
        }
        catch (AccessRefusedException rejection)
        {
            GrainTelemetry.GrainCallsDenied.Add(1);
            LogRejected(
                context.InterfaceName,
                context.MethodName,
                context.SourceId?.ToString(),
                rejection.Message
            );
            throw;
        }
    }

    private async Task AuthorizeAsync(IIncomingGrainCallContext context)
    {
        var target = context.Request.GetInterfaceType();
        if (target.FullName == Manifest)
        {
            await context.Invoke();
            return;
        }
        var token = Verify(context);
        var name = token.Claims.Subject;
        // The grain's outgoing calls need no token.
        RequestContext.Remove(GrainCallHeaders.Token);
        if (IsUpkeep(target, context.Request))
        {
            await context.Invoke();
            return;
        }
        var requested = Asked(target, context.Request);
        var (rule, access) = requested?.GetMethod() is { } method
            ? _rules.GetOrAdd(method, GrainMethodRule.Of)
            : GrainMethodRule.Closed;
        var rejection = Denial(token.Grant, rule, requested, context.TargetId);
        if (rejection is null && !token.Grant.Models.All)
            rejection = await scope.DenialAsync(
                token.Grant,
                rule,
                $"{context.TargetId.Key}",
                CancellationToken.None
            );

        var mayRunCode = token.Grant.Anywhere.HasFlag(Permission.RunCode);
        CurrentOwner.Set(
            mayRunCode ? TaskOwner.Of(token.Grant, token.Claims.ApiKey).ToJson() : null
        );
        Initiators.Set(token.Grant);

        var notes = ChangeNotes.Begin(token.Grant, rule, policy);
        if (access.Action is not { } action)
        {
            if (rejection is not null)
                throw new AccessRefusedException(rejection);
            await context.Invoke();
            return;
        }
        await RecordAsync(
            context,
            new AuditEntry(
                name,
                action,
                $"{access.Kind}/{context.TargetId.Key}",
                AuditOutcome.Asked,
                NameOf(requested),
                context.SourceId?.ToString() ?? "",
                Guid.NewGuid().ToString("N")
            ),
            notes,
            rejection
        );
    }

    private VerifiedToken Verify(IIncomingGrainCallContext context)
    {
        if (RequestContext.Get(GrainCallHeaders.Token) is not string text)
            throw new AccessRefusedException(
                $"Calls to {context.InterfaceName}.{context.MethodName} from outside the silos require a token. Request one with POST /api/v1/cluster-tokens, and pass it to the client with UseOrleansMlToken(…)."
            );
        return tokens.Verify(text, cluster.Value.ClusterId);
    }

    // Continuing an enumeration or cancelling a call requires an ID that only the caller knows, and the initial call was authorized.
    private static bool IsUpkeep(Type target, IInvokable request) =>
        target.FullName is Cancellation or CancellationSources
        || (
            target == typeof(IAsyncEnumerableGrainExtension)
            // GetMethodName() would return "MoveNext<T>".
            && request.GetMethod().Name
                is nameof(IAsyncEnumerableGrainExtension.MoveNext)
                    or nameof(IAsyncEnumerableGrainExtension.DisposeAsync)
        );

    // The call that starts an enumeration wraps the actual request.
    private static IInvokable? Asked(Type target, IInvokable request)
    {
        if (target != typeof(IAsyncEnumerableGrainExtension))
            return request;
        for (var i = 0; i < request.GetArgumentCount(); i++)
        {
            if (request.GetArgument(i) is IInvokable inner)
                return inner;
        }
        return null;
    }

    private string? Denial(AccessGrant caller, AccessRule rule, IInvokable? request, GrainId target)
    {
        if (rule.Any == Permission.None)
            return $"{NameOf(request)} is not available to clients: use the gateway's HTTP or gRPC API.";

        return policy.Denial(caller, rule, target.Key.ToString()) is { } denial
            ? $"{NameOf(request)} was denied: {denial}"
            : null;
    }

    private static string NameOf(IInvokable? request) =>
        request is null ? "This call" : $"{request.GetInterfaceName()}.{request.GetMethodName()}";

    private async Task RecordAsync(
        IIncomingGrainCallContext context,
        AuditEntry entry,
        ChangeNotes notes,
        string? rejection
    )
    {
        if (rejection is not null)
        {
            await FinishAsync(entry, AuditOutcome.Refused, rejection);
            throw new AccessRefusedException(rejection);
        }
        await audit.RecordAsync(entry, CancellationToken.None);
        try
        {
            await context.Invoke();
        }
        catch (Exception error)
        {
            var isRejection =
                error
                is InvalidInputException
                    or NotFoundException
                    or ConflictException
                    or AccessRefusedException;
            await FinishAsync(
                entry,
                isRejection ? AuditOutcome.Refused : AuditOutcome.Failed,
                $"{error.GetType().Name}: {error.Message}"
            );
            throw;
        }
        await FinishAsync(
            entry,
            AuditOutcome.Done,
            notes.Text.Length > 0 ? notes.Text : entry.Detail
        );
    }

    private async Task FinishAsync(AuditEntry entry, AuditOutcome outcome, string detail)
    {
        try
        {
            await audit.RecordAsync(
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
            // The change was already applied or rejected. The audit entry stays "asked".
            LogUnfinished(entry.Action, entry.Subject, outcome, error);
        }
    }

    // Debug level, so that unauthenticated callers cannot flood the log. A metric counts the rejections.
    [LoggerMessage(
        LogLevel.Debug,
        "A call of {Interface}.{Method} (claimed sender: {Source}) was rejected: {Reason}"
    )]
    private partial void LogRejected(
        string @interface,
        string method,
        string? source,
        string reason
    );

    [LoggerMessage(
        LogLevel.Error,
        "The audit log could not record the outcome of a client's call: {Action} on {Subject} was {Outcome}."
    )]
    private partial void LogUnfinished(
        string action,
        string subject,
        AuditOutcome outcome,
        Exception error
    );
}
