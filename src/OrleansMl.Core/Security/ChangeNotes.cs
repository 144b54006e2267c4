using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// The client's call that a grain is carrying out: who asked and for which models, as the token says, and what the grain tells the audit record
/// (before → after, no secrets). It follows the flow of the call and no message, so that what a grain does by itself has none.
/// </summary>
public sealed class ChangeNotes
{
    private static readonly AsyncLocal<ChangeNotes?> Current = new();

    private readonly AccessGrant _grant;
    private readonly AccessRule _rule;
    private readonly AccessPolicy _policy;

    private ChangeNotes(AccessGrant grant, AccessRule rule, AccessPolicy policy) =>
        (_grant, _rule, _policy) = (grant, rule, policy);

    /// <summary>The permissions of the calling client; null if the caller is a silo.</summary>
    public static AccessGrant? Grant => Current.Value?._grant;

    /// <summary>The subject of the client's token.</summary>
    public string Caller => _grant.Name;

    /// <summary>The notes that the grain has added.</summary>
    public string Text { get; private set; } = "";

    /// <summary>Begins the notes of a call; they end with the flow of the method that began them.</summary>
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
    public static void Require(ResourceKind kind, string name)
    {
        if (Current.Value is not { } call)
            return;

        var rule = call._rule;
        if (call._policy.Denial(call._grant, rule.Any, kind, name, rule.OwnerOnly) is { } denial)
            throw new AccessRefusedException(denial);
    }

    /// <summary>Removes the tasks that the calling client may not see. Does nothing if the caller is a silo.</summary>
    public static TrainingPoolSnapshot Filter(TrainingPoolSnapshot pool) =>
        Current.Value is { } call ? call._policy.Filter(pool, call._grant) : pool;

    /// <summary>Whether a client's call is carried out.</summary>
    public static bool IsClients => Current.Value is not null;

    /// <summary>Who asks: whom the client's token names, whatever the client wrote; in any other call who the caller says.</summary>
    public static string CallerOr(string said) => Current.Value?.Caller ?? said;

    /// <summary>Adds to the record of the call that is being carried out; nothing where that is not recorded.</summary>
    public static void Add(string text)
    {
        if (Current.Value is { } notes)
            notes.Text = notes.Text.Length == 0 ? text : $"{notes.Text}; {text}";
    }
}
