using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// The ambient context of a client call in a grain: the token's caller and permitted models, and the grain's audit notes (before → after, no
/// secrets). It flows with the async call but not with messages, so a grain's own activity has none.
/// </summary>
public sealed class ChangeNotes
{
    private static readonly AsyncLocal<ChangeNotes?> Current = new();

    private readonly AccessGrant _grant;
    private readonly AccessRule _rule;
    private readonly AccessPolicy _policy;

    private ChangeNotes(AccessGrant grant, AccessRule rule, AccessPolicy policy)
    {
        _grant = grant;
        _rule = rule;
        _policy = policy;
    }

    /// <summary>The permissions of the calling client; null if the caller is a silo.</summary>
    public static AccessGrant? Grant => Current.Value?._grant;

    /// <summary>The subject of the client's token.</summary>
    public string Caller => _grant.Name;

    /// <summary>The notes that the grain has added.</summary>
    public string Text { get; private set; } = "";

    /// <summary>Starts a call's context, which lasts for the calling method's async flow.</summary>
    public static ChangeNotes Begin(AccessGrant grant, AccessRule rule, AccessPolicy policy) =>
        Current.Value = new ChangeNotes(grant, rule, policy);

    /// <summary>Checks a limited token's patterns, for methods of the scope <see cref="ClientScope.Checked"/>. Does nothing if the caller is a silo.</summary>
    /// <exception cref="AccessRefusedException">The client's token does not permit the model.</exception>
    public static void RequireModel(string model)
    {
        if (Grant is { } grant && AccessPolicy.ModelDenial(grant, model) is { } denial)
            throw new AccessRefusedException(denial);
    }

    /// <summary>Requires the method's permission for a resource that its arguments name. Does nothing if the caller is a silo.</summary>
    /// <exception cref="AccessRefusedException">The client's roles do not cover the resource.</exception>
    /// <param name="any">The permissions to require instead of the method's.</param>
    public static void Require(ResourceKind kind, string name, Permission? any = null)
    {
        if (Current.Value is not { } call)
            return;

        var rule = call._rule;
        if (
            call._policy.Denial(call._grant, any ?? rule.Any, kind, name, rule.OwnerOnly) is
            { } denial
        )
            throw new AccessRefusedException(denial);
    }

    /// <summary>Removes the tasks that the calling client may not see. Does nothing if the caller is a silo.</summary>
    public static TrainingPoolSnapshot Filter(TrainingPoolSnapshot pool) =>
        Current.Value is { } call ? call._policy.Filter(pool, call._grant) : pool;

    /// <summary>Whether a client call is in progress.</summary>
    public static bool IsClients => Current.Value is not null;

    /// <summary>Returns the token's identity during a client call, regardless of what the client claims; otherwise the supplied name.</summary>
    public static string CallerOr(string said) => Current.Value?.Caller ?? said;

    /// <summary>Appends to the current call's audit record. Does nothing if the call is not audited.</summary>
    public static void Add(string text)
    {
        if (Current.Value is { } notes)
            notes.Text = notes.Text.Length == 0 ? text : $"{notes.Text}; {text}";
    }
}
